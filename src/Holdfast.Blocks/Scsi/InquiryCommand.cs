using System.Text;

namespace Holdfast.Blocks.Scsi;

/// <summary>INQUIRY and the vital product data pages (SPC-4, 6.6 and 7.8; SBC-3, 6.6).</summary>
internal static class InquiryCommand
{
    private const byte NoLogicalUnit = 0x7F;

    public static ScsiResult Run(LogicalUnit? unit, ScsiRequest request)
    {
        var (isVital, code, allocationLength) = ((request.Cdb[1] & 1) != 0, request.Cdb[2], request.Cdb.Get16(3));
        if (!isVital)
            return code == 0 ? request.Reply(Standard(unit), allocationLength) : Sense.InvalidFieldInCdb;
        if (unit is null)
            return Sense.LogicalUnitNotSupported;

        return Page(unit, code) is { } page
            ? request.Reply([0, code, 0, (byte)page.Length, .. page], allocationLength)
            : Sense.InvalidFieldInCdb;
    }

    private static byte[] Standard(LogicalUnit? unit)
    {
        var data = new byte[74];
        data[0] = unit is null ? NoLogicalUnit : (byte)0;
        data[2] = 6; // SPC-4
        data[3] = 0x12; // HISUP, response data format 2
        data[4] = (byte)(data.Length - 5);
        data[7] = 0x02; // CMDQUE
        "HOLDFASTVirtual disk    0001"u8.CopyTo(data.AsSpan(8));
        data.Set16(58, 0x00A0); // SAM-5
        data.Set16(60, 0x0960); // iSCSI
        data.Set16(62, 0x0460); // SPC-4
        data.Set16(64, 0x04C0); // SBC-3
        return data;
    }

    /// <summary>Returns a page without its 4-byte header.</summary>
    private static byte[]? Page(LogicalUnit unit, byte code) =>
        code switch
        {
            0x00 => [0x00, 0x80, 0x83, 0xB0, 0xB1, 0xB2],
            0x80 => Encoding.ASCII.GetBytes(Convert.ToHexStringLower(unit.Identifier)),
            0x83 => DeviceIdentification(unit),
            0xB0 => BlockLimits(unit),
            0xB1 => new byte[60], // Block device characteristics: none is known.
            0xB2 => [0, 0xE4, 2, 0], // LBPU, LBPWS, LBPWS10 and LBPRZ; thin provisioned.
            _ => null,
        };

    private static byte[] DeviceIdentification(LogicalUnit unit)
    {
        byte[] naa = [0x01, 0x03, 0, (byte)unit.Identifier.Length, .. unit.Identifier];
        byte[] relativeTargetPort = [0x51, 0x94, 0, 4, 0, 0, 0, 1];
        return [.. naa, .. relativeTargetPort];
    }

    private static byte[] BlockLimits(LogicalUnit unit)
    {
        var page = new byte[64];
        page[4] = 1; // WSNZ: WRITE SAME of zero blocks is refused instead of overwriting the rest of the disk.
        page[5] = VerifyCommands.MaxCompareAndWriteBlocks;
        page.Set32(8, unit.MaxTransferBlocks);
        page.Set32(20, ProvisioningCommands.MaxUnmapBlocks);
        page.Set32(24, ProvisioningCommands.MaxUnmapDescriptors);
        page.Set64(36, ProvisioningCommands.MaxWriteSameBlocks);
        return page[4..];
    }
}
