namespace Holdfast.Cluster.Roles;

/// <summary>Asks to hold a role until snapshots are written to some or all of its disks. It needs record format 3.</summary>
/// <param name="Disks">The disks, in the order of writing. Their progress is ignored.</param>
/// <param name="Recoveries">The role's <see cref="RoleSpec.Recoveries"/> when the plan was made.</param>
/// <param name="LeaveStopped">Whether the role stays stopped once a disk has changed.</param>
public sealed record RoleRecovery(IReadOnlyList<WriteBackDisk> Disks, int Recoveries, bool LeaveStopped)
{
    public const int SinceFormat = 3;
}
