using System.Buffers;

namespace Holdfast.Blocks.Scsi;

/// <summary>The commands that compare the disk with the initiator's data.</summary>
internal static class VerifyCommands
{
    public const byte MaxCompareAndWriteBlocks = 255;

    private const uint MaxReadCheckBlocks = 65536;
    private const int ChunkBytes = 256 * 1024;

    public static async ValueTask<ScsiResult> VerifyAsync(LogicalUnit unit, ScsiRequest request)
    {
        var range = BlockRange.Of(unit, request.Cdb);
        var hasData = (request.Cdb[1] & 0x02) != 0;
        if (range.Check(unit, hasData ? unit.MaxTransferBlocks : MaxReadCheckBlocks) is { } invalid)
            return invalid;
        if (hasData && request.DataOut.Length < range.Bytes)
            return Sense.InvalidFieldInInformationUnit;

        var expected = hasData ? request.DataOut[..range.Bytes] : default;
        return await CompareAsync(unit, range.Offset, range.Bytes, expected)
            ?? ScsiResult.Moved(expected.Length, expected.Length);
    }

    public static async ValueTask<ScsiResult> WriteAndVerifyAsync(LogicalUnit unit, ScsiRequest request)
    {
        var result = await BlockCommands.WriteAsync(unit, request);
        if (result.Status != ScsiStatus.Good)
            return result;

        await unit.Device.FlushAsync(default);
        var written = request.DataOut[..result.Transferred];
        return await CompareAsync(unit, BlockRange.Of(unit, request.Cdb).Offset, written.Length, written) ?? result;
    }

    public static async ValueTask<ScsiResult> CompareAndWriteAsync(LogicalUnit unit, ScsiRequest request)
    {
        var range = BlockRange.Of(unit, request.Cdb);
        if (range.Check(unit, MaxCompareAndWriteBlocks) is { } invalid)
            return invalid;
        if (request.DataOut.Length != 2 * range.Bytes)
            return Sense.InvalidFieldInCdb;
        if (await CompareAsync(unit, range.Offset, range.Bytes, request.DataOut[..range.Bytes]) is { } miscompare)
            return miscompare;

        if (range.Count > 0)
            await unit.Device.WriteAsync(range.Offset, request.DataOut[range.Bytes..], default);
        await unit.CommitAsync(BlockCommands.ForcesUnitAccess(request.Cdb));
        return ScsiResult.Moved(request.DataOut.Length, request.DataOut.Length);
    }

    /// <summary>Reads a range, and compares it unless <paramref name="expected"/> is empty.</summary>
    private static async ValueTask<Sense?> CompareAsync(
        LogicalUnit unit,
        long offset,
        int length,
        ReadOnlyMemory<byte> expected
    )
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(Math.Min(length, ChunkBytes));
        for (var done = 0; done < length; done += ChunkBytes)
        {
            var chunk = buffer.Memory[..Math.Min(ChunkBytes, length - done)];
            await unit.Device.ReadAsync(offset + done, chunk, default);
            var same = expected.IsEmpty ? chunk.Length : chunk.Span.CommonPrefixLength(expected.Span[done..]);
            if (same < chunk.Length)
                return Sense.Miscompare(done + same);
        }

        return null;
    }
}
