namespace Holdfast.Blocks.Scsi;

/// <summary>READ, WRITE and the cache commands of SBC-3.</summary>
internal static class BlockCommands
{
    public static async ValueTask<ScsiResult> ReadAsync(LogicalUnit unit, ScsiRequest request)
    {
        var range = BlockRange.Of(unit, request.Cdb);
        if (range.Check(unit, unit.MaxTransferBlocks) is { } invalid)
            return invalid;

        var result = ScsiResult.Moved(range.Bytes, request.DataIn.Length);
        if (ForcesUnitAccess(request.Cdb))
            await unit.Device.FlushAsync(default);
        if (result.Transferred > 0)
            await unit.Device.ReadAsync(range.Offset, request.DataIn[..result.Transferred], default);
        return result;
    }

    public static async ValueTask<ScsiResult> WriteAsync(LogicalUnit unit, ScsiRequest request)
    {
        var range = BlockRange.Of(unit, request.Cdb);
        if (range.Check(unit, unit.MaxTransferBlocks) is { } invalid)
            return invalid;

        var result = ScsiResult.Moved(range.Bytes, request.DataOut.Length);
        if (result.Transferred % unit.BlockBytes != 0)
            return result with { Status = ScsiStatus.CheckCondition, Sense = Sense.InvalidFieldInInformationUnit };
        if (result.Transferred > 0)
            await unit.Device.WriteAsync(range.Offset, request.DataOut[..result.Transferred], default);
        await unit.CommitAsync(ForcesUnitAccess(request.Cdb));
        return result;
    }

    /// <summary>Flushes the whole disk before it responds, whatever the range and the IMMED bit say.</summary>
    public static async ValueTask<ScsiResult> SynchronizeCacheAsync(LogicalUnit unit, ScsiRequest request)
    {
        if (BlockRange.Of(unit, request.Cdb).Check(unit, uint.MaxValue) is { } invalid)
            return invalid;
        await unit.Device.FlushAsync(default);
        return ScsiResult.Good;
    }

    /// <summary>A stop only flushes: other initiators may still use the disk.</summary>
    public static async ValueTask<ScsiResult> StartStopUnitAsync(LogicalUnit unit, ScsiRequest request)
    {
        if ((request.Cdb[4] & 1) == 0)
            await unit.Device.FlushAsync(default);
        return ScsiResult.Good;
    }

    /// <summary>GOOD, unlike CONDITION MET, tells the initiator that the blocks were not cached.</summary>
    public static ScsiResult Prefetch(LogicalUnit unit, ScsiRequest request) =>
        BlockRange.Of(unit, request.Cdb).Check(unit, uint.MaxValue) ?? ScsiResult.Good;

    /// <summary>Returns the FUA bit, which 6-byte CDBs lack.</summary>
    public static bool ForcesUnitAccess(byte[] cdb) => cdb[0] >= 0x20 && (cdb[1] & 0x08) != 0;
}
