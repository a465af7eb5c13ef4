namespace Holdfast.Blocks.Scsi;

/// <summary>What can keep a command from running.</summary>
internal enum CommandAccess
{
    /// <summary>Nothing, not even a unit attention.</summary>
    Always,

    /// <summary>A unit attention. The command applies the reservation rules itself.</summary>
    Reservation,

    /// <summary>Also another initiator's RESERVE (6).</summary>
    Status,

    /// <summary>Also an exclusive-access persistent reservation.</summary>
    Read,

    /// <summary>Also a write-exclusive persistent reservation.</summary>
    Write,

    /// <summary>As <see cref="Write"/>, and no other write runs at the same time.</summary>
    AtomicWrite,
}

internal delegate ValueTask<ScsiResult> CommandHandler(LogicalUnit unit, ScsiRequest request);

/// <summary>A supported command.</summary>
internal sealed class ScsiCommand(string usage, CommandAccess access, CommandHandler run)
{
    /// <summary>Gets the CDB usage data (SPC-4, 6.35.3): the operation code, then the supported bits.</summary>
    public byte[] Usage { get; } = Convert.FromHexString(usage.Replace(" ", "", StringComparison.Ordinal));

    public byte OperationCode => Usage[0];

    public int? ServiceAction => OperationCode is 0x5E or 0x5F or 0x9E or 0xA3 ? Usage[1] : null;

    public CommandAccess Access => access;

    public bool IsWrite => access >= CommandAccess.Write;

    public CommandHandler Run => run;

    /// <summary>
    /// Checks the flags whose meaning must not be ignored: those of byte 1, such as protection information, and NACA.
    /// </summary>
    public bool SupportsFlagsOf(byte[] cdb) =>
        (cdb[1] & ~(Usage[1] | IgnoredFlags)) == 0 && (cdb[Usage.Length - 1] & 0x04) == 0;

    // Until an INQUIRY has shown the target's version, Linux puts the LUN in these bits, as SCSI-2 requires.
    private int IgnoredFlags => OperationCode == 0x12 ? 0xE0 : 0;
}
