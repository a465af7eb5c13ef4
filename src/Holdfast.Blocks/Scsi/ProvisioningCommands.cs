using System.Buffers;

namespace Holdfast.Blocks.Scsi;

/// <summary>Thin provisioning (SBC-3, 4.7). Unmapped blocks read as zeroes.</summary>
internal static class ProvisioningCommands
{
    public const uint MaxWriteSameBlocks = 32768;
    public const uint MaxUnmapBlocks = 1 << 20;
    public const int MaxUnmapDescriptors = 256;

    private const int PatternBytes = 256 * 1024;

    public static async ValueTask<ScsiResult> WriteSameAsync(LogicalUnit unit, ScsiRequest request)
    {
        var (range, block) = (BlockRange.Of(unit, request.Cdb), request.DataOut);
        if (range.Check(unit, MaxWriteSameBlocks) is { } invalid)
            return invalid;
        if (range.Count == 0 || block.Length != unit.BlockBytes)
            return Sense.InvalidFieldInCdb;

        var mayUnmap = (request.Cdb[1] & 0x08) != 0;
        if (mayUnmap && !block.Span.ContainsAnyExcept((byte)0))
            await unit.Device.ZeroAsync(range.Offset, range.Bytes, default);
        else
            await RepeatAsync(unit, range, block);
        await unit.CommitAsync(forceUnitAccess: false);
        return ScsiResult.Moved(block.Length, block.Length);
    }

    public static async ValueTask<ScsiResult> UnmapAsync(LogicalUnit unit, ScsiRequest request)
    {
        var length = request.Cdb.Get16(7);
        if (length == 0)
            return ScsiResult.Good;
        if (length < 8 || request.DataOut.Length < length)
            return Sense.ParameterListLengthError;

        var ranges = ParseDescriptors(unit, request.DataOut.Span[..length]);
        if (ranges.Count > MaxUnmapDescriptors || ranges.Sum(range => range.Count) > MaxUnmapBlocks)
            return Sense.InvalidFieldInParameterList;
        if (ranges.Exists(range => range.Check(unit, MaxUnmapBlocks) is not null))
            return Sense.LbaOutOfRange;

        foreach (var range in ranges.Where(range => range.Count > 0))
            await unit.Device.ZeroAsync(range.Offset, (long)range.Count * range.BlockBytes, default);
        await unit.CommitAsync(forceUnitAccess: false);
        return ScsiResult.Moved(length, length);
    }

    /// <summary>Reports every block as "mapped or unknown", because a device does not reveal its holes.</summary>
    public static ScsiResult GetLbaStatus(LogicalUnit unit, ScsiRequest request)
    {
        var lba = request.Cdb.Get64(2);
        if (lba >= unit.BlockCount)
            return Sense.LbaOutOfRange;

        var data = new byte[24];
        data.Set32(0, data.Length - 4);
        data.Set64(8, lba);
        data.Set32(16, (long)Math.Min(unit.BlockCount - lba, 1u << 31));
        return request.Reply(data, request.Cdb.Get32(10));
    }

    private static List<BlockRange> ParseDescriptors(LogicalUnit unit, ReadOnlySpan<byte> list)
    {
        List<BlockRange> ranges = [];
        var end = Math.Min(list.Length, 8 + list.Get16(2));
        for (var at = 8; at + 16 <= end; at += 16)
            ranges.Add(new(list.Get64(at), list.Get32(at + 8), unit.BlockBytes));
        return ranges;
    }

    private static async ValueTask RepeatAsync(LogicalUnit unit, BlockRange range, ReadOnlyMemory<byte> block)
    {
        var size = Math.Min(range.Bytes, PatternBytes);
        using var pattern = MemoryPool<byte>.Shared.Rent(size);
        for (var at = 0; at < size; at += block.Length)
            block.CopyTo(pattern.Memory[at..]);
        for (var done = 0; done < range.Bytes; done += size)
        {
            var chunk = pattern.Memory[..Math.Min(size, range.Bytes - done)];
            await unit.Device.WriteAsync(range.Offset + done, chunk, default);
        }
    }
}
