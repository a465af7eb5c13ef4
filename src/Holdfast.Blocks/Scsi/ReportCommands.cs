namespace Holdfast.Blocks.Scsi;

/// <summary>The commands that report capacity, LUNs, pending sense data and supported commands.</summary>
internal static class ReportCommands
{
    // A command timeouts descriptor that specifies no timeouts.
    private static readonly byte[] NoTimeouts = [0, 10, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public static ScsiResult RequestSense(LogicalUnit? unit, ScsiRequest request)
    {
        var sense = unit is null ? Sense.LogicalUnitNotSupported : unit.Access.TakeAttention(request) ?? Sense.None;
        return request.Reply(sense.ToFixedFormat(), request.Cdb[4]);
    }

    public static ScsiResult ReadCapacity10(LogicalUnit unit, ScsiRequest request)
    {
        var data = new byte[8];
        data.Set32(0, (long)Math.Min(unit.BlockCount - 1, uint.MaxValue));
        data.Set32(4, unit.BlockBytes);
        return request.Reply(data, data.Length);
    }

    public static ScsiResult ReadCapacity16(LogicalUnit unit, ScsiRequest request)
    {
        var data = new byte[32];
        data.Set64(0, unit.BlockCount - 1);
        data.Set32(8, unit.BlockBytes);
        data[14] = 0xC0; // LBPME and LBPRZ
        return request.Reply(data, request.Cdb.Get32(10));
    }

    public static ScsiResult ReportLuns(LogicalUnit unit, ScsiRequest request)
    {
        const int OnlyWellKnownUnits = 1;
        if (request.Cdb[2] > 2)
            return Sense.InvalidFieldInCdb;

        var count = request.Cdb[2] == OnlyWellKnownUnits ? 0 : unit.Target.Units.Count;
        var data = new byte[8 + (8 * count)];
        data.Set32(0, 8 * count);
        for (var lun = 0; lun < count; lun++)
            data.Set16(8 + (8 * lun), lun);
        return request.Reply(data, request.Cdb.Get32(6));
    }

    public static ScsiResult SupportedOperationCodes(LogicalUnit _, ScsiRequest request)
    {
        var cdb = request.Cdb;
        var timeouts = (cdb[2] & 0x80) != 0 ? NoTimeouts : [];
        var command = CommandTable.Find(cdb[3], cdb.Get16(4));
        var hasActions = CommandTable.HasServiceActions(cdb[3]);
        var data = (cdb[2] & 7) switch
        {
            0 => AllCommands(timeouts),
            1 when !hasActions => OneCommand(command, timeouts),
            2 when hasActions || command is null => OneCommand(command, timeouts),
            3 => OneCommand(command, timeouts),
            _ => null,
        };
        return data is null ? Sense.InvalidFieldInCdb : request.Reply(data, cdb.Get32(6));
    }

    private static byte[] AllCommands(byte[] timeouts)
    {
        byte[] data = [0, 0, 0, 0, .. CommandTable.All.SelectMany(Describe)];
        data.Set32(0, data.Length - 4);
        return data;

        byte[] Describe(ScsiCommand command)
        {
            byte[] descriptor = [command.OperationCode, 0, 0, 0, 0, 0, 0, (byte)command.Usage.Length, .. timeouts];
            descriptor.Set16(2, command.ServiceAction ?? 0);
            descriptor[5] = (byte)((timeouts.Length > 0 ? 2 : 0) | (command.ServiceAction is null ? 0 : 1));
            return descriptor;
        }
    }

    private static byte[] OneCommand(ScsiCommand? command, byte[] timeouts)
    {
        const byte NotSupported = 1;
        const byte Supported = 3;
        if (command is null)
            return [0, NotSupported, 0, 0];
        var flags = (byte)(Supported | (timeouts.Length > 0 ? 0x80 : 0));
        return [0, flags, 0, (byte)command.Usage.Length, .. command.Usage, .. timeouts];
    }
}
