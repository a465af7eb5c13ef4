namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>The <c>virtual-machine</c> resource of a role. Its paths are normalized.</summary>
/// <param name="Owners">The nodes that may run it.</param>
/// <param name="BackupJobs">The file backups that have one of its disks below a source.</param>
public sealed record LayoutVm(
    string Role,
    string Resource,
    IReadOnlyList<string> Disks,
    string? UefiVariables,
    IReadOnlyList<string> Owners,
    IReadOnlyList<string> BackupJobs
)
{
    /// <summary>The directory beside a VM's disks in which recoveries keep files. Backup jobs exclude it.</summary>
    public const string RecoveryDirectory = "holdfast-recovery";
}
