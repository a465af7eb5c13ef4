using Holdfast.Contracts.History;
using Holdfast.Contracts.Recoveries;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Vaults;

/// <summary>The operations on snapshots, including restores.</summary>
public static class SnapshotApi
{
    /// <summary>How long a forgotten snapshot can be undeleted, unless the request specifies it.</summary>
    public const string DefaultDelay = "7d";

    private static readonly ApiGroup Group = new(ApiArea.Vaults, ApiServers.Rest);
    private static readonly (string, string) InVault = ("vault", "Vault name or location.");
    private static readonly (string, string) ByText = ("text", "Filter by a part of the host, item or path.");
    private static readonly (string, string)[] InImage =
    [
        ("inside", "If true, the path is in the file systems inside a volume image."),
        ("with", "With inside: the snapshots of the guest's other disks, separated by commas."),
        ("luksKeyFile", "With inside: a file on the node with a LUKS passphrase or key. It needs an administrator."),
        ("imageFormat", "With inside: raw, qcow2, vmdk, vhdx or vhd, if the backup recorded no format."),
    ];

    public static Contract<Page<SnapshotRow>> List =>
        new(Group, "/snapshots", "Lists the snapshots in the catalog of all vaults.")
        {
            Query =
            [
                ("vault", "Filter by vault name or location."),
                ("item", "Filter by protected item."),
                ("thing", "Same as item."),
                ("host", "Filter by host."),
                ("node", "Filter by the node that created the snapshot."),
                ("id", "Filter by the start of the ID."),
                ("source", "With vault: a snapshot ID. Lists the restore points that have its host and paths."),
                ByText,
                .. HistoryApi.Paging,
            ],
        };

    public static Contract<RestoreSourceList> ListSources =>
        new(Group, "/restore-sources", "Lists what can be restored: the catalog, grouped by vault, host and paths.")
        {
            Query = [("vault", "Filter by vault name or location."), ("item", "Filter by protected item."), ByText],
        };

    public static Contract<IReadOnlyList<SnapshotFile>> ListFiles =>
        new(Group, "/snapshots/{id}/files", "Lists a directory of a snapshot.", Inspects)
        {
            Query = [InVault, ("path", "Directory to list. Default: /."), .. InImage],
        };

    public static Contract<SnapshotKindInfo> GetKind =>
        new(Group, "/snapshots/{id}/kind", "Tells whether a snapshot holds files, an image or a database.", Inspects)
        {
            Query = [InVault],
            IsAudited = false,
        };

    // Reading a file discloses as much as restoring it.
    public static Contract<Stream> Download =>
        new(
            Group,
            "/snapshots/{id}/content",
            "Downloads a file from a snapshot, or a directory as a tar or ZIP archive.",
            Reveals
        )
        {
            Query =
            [
                InVault,
                ("path", "File or directory. With a trailing slash, the download is named .tar or .zip."),
                ("archive", "The format for a directory: tar (the default) or zip."),
                .. InImage,
            ],
        };

    public static Contract<IReadOnlyList<DifferentFile>> Compare =>
        new(Group, "/snapshots/{id}/differences", "Lists the differences between two snapshots.", Inspects)
        {
            Query = [InVault, ("from", "Snapshot to compare with.")],
        };

    public static Contract<IReadOnlyList<DatabaseInVault>> ListDatabases =>
        new(Group, "/databases", "Lists the databases in a vault and their base backups.", Inspects)
        {
            Query = [InVault],
        };

    public static Contract<TagsAsked, SnapshotDone> ChangeTags =>
        new(Group, "POST /snapshots/{id}/tags", Configures, [], "Changes the tags of a snapshot. This changes its ID.")
        {
            Query = [InVault],
        };

    public static Contract<SnapshotDone> Hold =>
        new(
            Group,
            "POST /snapshots/{id}/hold",
            Configures,
            [],
            "Places a legal hold on a snapshot so that it cannot be forgotten."
        )
        {
            Query = [InVault],
        };

    public static Contract<SnapshotDone> Release =>
        new(Group, "DELETE /snapshots/{id}/hold", Deletes, [HoldRelease], "Releases the legal hold on a snapshot.")
        {
            Query = [InVault],
        };

    public static Contract<SnapshotDone> Forget =>
        new(Group, "DELETE /snapshots/{id}", Deletes, [SnapshotForget], "Forgets a snapshot.")
        {
            Query =
            [
                InVault,
                (
                    "delay",
                    $"How long the snapshot can be undeleted, such as 12h or 30d; 0s deletes it immediately. Default: {DefaultDelay}."
                ),
            ],
        };

    public static Contract<SnapshotDone> Undelete =>
        new(
            Group,
            "POST /snapshots/{id}/bring-back",
            Configures,
            [],
            "Undeletes a forgotten snapshot within its grace period."
        )
        {
            RestAlias = "/snapshots/{id}/undelete",
            Query = [InVault],
        };

    // The node writes the files as root, to any path.
    public static Contract<RestoreAsked, RestoreAnswer> Restore =>
        new(
            Group,
            "POST /restores",
            Overwrites | Reveals,
            [SnapshotRestore],
            "Restores files or a database to a node. Supports a dry run."
        );
}
