namespace Holdfast.Blocks.Scsi;

/// <summary>MODE SENSE (6) and (10), without block descriptors. No value is changeable.</summary>
internal static class ModeSenseCommand
{
    private const byte CachingPage = 0x08;
    private const byte ControlPage = 0x0A;
    private const byte AllPages = 0x3F;
    private const byte SupportsDpoAndFua = 0x10;
    private const int ChangeableValues = 1;
    private const int SavedValues = 3;

    public static ScsiResult Run(LogicalUnit unit, ScsiRequest request)
    {
        var cdb = request.Cdb;
        var (control, code, subpage) = (cdb[2] >> 6, cdb[2] & 0x3F, cdb[3]);
        if (control == SavedValues)
            return Sense.SavingParametersNotSupported;
        if (code is not (CachingPage or ControlPage or AllPages) || subpage is not (0 or 0xFF))
            return Sense.InvalidFieldInCdb;

        List<byte> pages = [];
        foreach (var page in new[] { Caching(unit), Control() }.Where(page => code == AllPages || page[0] == code))
        {
            if (control == ChangeableValues)
                page.AsSpan(2).Clear();
            pages.AddRange(page);
        }

        return cdb[0] == 0x1A
            ? request.Reply([(byte)(pages.Count + 3), 0, SupportsDpoAndFua, 0, .. pages], cdb[4])
            : request.Reply([0, (byte)(pages.Count + 6), 0, SupportsDpoAndFua, 0, 0, 0, 0, .. pages], cdb.Get16(7));
    }

    private static byte[] Caching(LogicalUnit unit)
    {
        var page = NewPage(CachingPage, 20);
        page[2] = (byte)(unit.HasWriteCache ? 0x04 : 0); // WCE
        return page;
    }

    private static byte[] Control()
    {
        var page = NewPage(ControlPage, 12);
        page[3] = 0x10; // Commands may be reordered.
        page[5] = 0x40; // TAS: a command that another initiator aborted ends with TASK ABORTED.
        return page;
    }

    private static byte[] NewPage(byte code, int length)
    {
        var page = new byte[length];
        (page[0], page[1]) = (code, (byte)(length - 2));
        return page;
    }
}
