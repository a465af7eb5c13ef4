namespace Holdfast.Blocks.Scsi;

/// <summary>The logical blocks that a command addresses. Offsets and sizes are valid only after a check.</summary>
internal readonly record struct BlockRange(ulong Lba, uint Count, int BlockBytes)
{
    /// <summary>The most that one READ or WRITE transfers.</summary>
    public const int MaxTransferBytes = 4 << 20;

    public long Offset => (long)Lba * BlockBytes;

    public int Bytes => checked((int)(Count * (long)BlockBytes));

    /// <summary>Reads the range from a CDB, whose size follows from the top bits of its operation code.</summary>
    public static BlockRange Of(LogicalUnit unit, ReadOnlySpan<byte> cdb) =>
        (cdb[0] >> 5) switch
        {
            0 => new(cdb.Get32(0) & 0x1FFFFF, cdb[4] == 0 ? 256u : cdb[4], unit.BlockBytes),
            4 => new(cdb.Get64(2), cdb.Get32(10), unit.BlockBytes),
            5 => new(cdb.Get32(2), cdb.Get32(6), unit.BlockBytes),
            _ => new(cdb.Get32(2), cdb.Get16(7), unit.BlockBytes),
        };

    public Sense? Check(LogicalUnit unit, uint maxCount) =>
        Lba > unit.BlockCount || Count > unit.BlockCount - Lba ? Sense.LbaOutOfRange
        : Count > maxCount ? Sense.InvalidFieldInCdb
        : null;
}
