namespace Holdfast.Blocks.Scsi;

/// <summary>A command with its buffers, as the transport delivers it.</summary>
/// <param name="unit">The addressed logical unit; null if it does not exist.</param>
/// <param name="cdb">The command descriptor block, padded to 16 bytes.</param>
internal sealed class ScsiRequest(Nexus nexus, LogicalUnit? unit, byte[] cdb)
{
    private volatile bool _isAborted;

    public Nexus Nexus => nexus;

    public LogicalUnit? Unit => unit;

    public byte[] Cdb => cdb;

    /// <summary>Gets the unit's abort count when the command arrived. Later aborts of its nexus apply to it.</summary>
    public long AbortsAtArrival { get; } = unit?.Access.AbortCount ?? 0;

    /// <summary>Gets or sets whether the initiator itself aborted the command.</summary>
    public bool IsAborted
    {
        get => _isAborted;
        set => _isAborted = value;
    }

    /// <summary>Gets or sets the data that the initiator sent.</summary>
    public ReadOnlyMemory<byte> DataOut { get; set; }

    /// <summary>Gets or sets the space for data to the initiator.</summary>
    public Memory<byte> DataIn { get; set; }

    /// <summary>Returns parameter data, truncated to the CDB's allocation length.</summary>
    public ScsiResult Reply(ReadOnlySpan<byte> data, long allocationLength)
    {
        var result = ScsiResult.Moved((int)Math.Min(data.Length, allocationLength), DataIn.Length);
        data[..result.Transferred].CopyTo(DataIn.Span);
        return result;
    }
}
