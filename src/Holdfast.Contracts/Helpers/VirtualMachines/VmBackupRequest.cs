namespace Holdfast.Contracts.Helpers.VirtualMachines;

/// <summary>
/// The first line of a connection from a worker to the agent that runs a guest. Without a <see cref="Checkpoint"/> it
/// captures the guest's disks, for as long as the connection lasts. With one, NBD follows the reply.
/// </summary>
public sealed record VmBackupRequest(int Version, string Role)
{
    public const int CurrentVersion = 1;

    /// <summary>Gets what names the series of backups, which has its own dirty bitmaps.</summary>
    public string? Chain { get; init; }

    /// <summary>Gets the checkpoint of each disk's previous backup, by its path.</summary>
    public IReadOnlyDictionary<string, string>? Since { get; init; }

    /// <summary>Gets the capture to read.</summary>
    public string? Checkpoint { get; init; }
}
