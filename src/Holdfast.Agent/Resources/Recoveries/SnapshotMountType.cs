using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary><c>snapshot-mount</c>: one snapshot, mounted read-only by <c>holdfast mount</c>.</summary>
internal sealed class SnapshotMountType()
    : RecoveryResourceType(
        "snapshot-mount",
        RecoveryKind.Mount,
        RecoveryKey.Argument("snapshot", "A snapshot ID, or latest, which is resolved at the first start.") with
        {
            Option = "--snapshot",
            IsRequired = true,
        },
        RecoveryKey.Directory("target", "The mount point.") with
        {
            Option = null,
            IsRequired = true,
        },
        RecoveryKeys.State,
        RecoveryKeys.ImageFormat,
        RecoveryKeys.SectorSize,
        RecoveryKey.Flag("inside", "Show the file systems inside a volume image: yes or no (the default)."),
        RecoveryKey.Argument("with", "With inside: the snapshots of the guest's other disks.") with
        {
            Option = "--with",
            Shape = PropertyShape.Phrases,
            SinceFormat = InsideOptions.SinceFormat,
        },
        RecoveryKey.File("luks-key-files", "With inside: files that hold a LUKS passphrase or key.") with
        {
            Option = "--luks-key-file",
            Shape = PropertyShape.Phrases,
            SinceFormat = InsideOptions.SinceFormat,
        },
        RecoveryKey.Flag("allow-other", "Let accounts other than root use the mount: yes or no (the default).")
    )
{
    public override IEnumerable<(string Key, string Path)> MountPointsOf(ResourceSpec resource) =>
        [("target", resource.RequiredText("target").TrimEnd('/'))];

    protected override IEnumerable<string> CommandOf(RoleSpec role, ResourceSpec resource) =>
        ["mount", resource.RequiredText("target")];
}
