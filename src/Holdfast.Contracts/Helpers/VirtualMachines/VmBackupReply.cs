namespace Holdfast.Contracts.Helpers.VirtualMachines;

/// <summary>The answer to a <see cref="VmBackupRequest"/>. A second one tells why a capture was ended early.</summary>
public sealed record VmBackupReply
{
    /// <summary>Gets why the request failed, as a clause.</summary>
    public string? Error { get; init; }

    /// <summary>Gets whether a retry cannot help.</summary>
    public bool IsRefused { get; init; }

    /// <summary>Gets the name of the captured instant.</summary>
    public string? Checkpoint { get; init; }

    /// <summary>Gets why the guest's file systems were not frozen at that instant; null if they were.</summary>
    public string? NotFrozen { get; init; }

    /// <summary>Gets the disks in boot order.</summary>
    public IReadOnlyList<CapturedDisk>? Disks { get; init; }
}
