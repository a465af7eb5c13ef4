using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>The problems with single paths that the session itself finds.</summary>
internal static class SessionProblems
{
    public static SyncProblem Unknown { get; } =
        new("sync.unreadable", "It or a directory above it cannot be read. Check its permissions and mounts.");

    public static SyncProblem Failed { get; } =
        new("sync.path-failed", "The endpoint could not change it. Check its permissions.");

    public static SyncProblem Clash { get; } =
        new(
            "sync.type-clash",
            "It is a directory here but not at the source, and this sync never deletes. Move the directory away."
        );

    public static SyncProblem Blocked { get; } =
        new(
            Clash.Code,
            "A socket, FIFO or device has this name here, so the file cannot be synced. Remove or exclude it."
        );

    public static SyncProblem KeepsChanging { get; } =
        new(
            "sync.file-changing",
            "It changed during every attempt to sync it. Sync again when it is no longer being written."
        );

    public static SyncProblem LeftOver { get; } =
        new(
            "sync.changes-left",
            "The run ended before this change was synced, because files kept changing. Sync again."
        );

    public static SyncProblem RolledBackInPreview { get; } =
        new(
            "sync.index-rolled-back",
            "The folder was restored to an earlier state. A real run rebuilds its index, and may differ from this plan."
        );

    public static SyncProblem NotEmpty { get; } =
        new(
            "sync.directory-not-empty",
            "The directory was kept, because it contains files that are excluded or could not be deleted. Remove them if they are not needed."
        );

    public static SyncProblem NoConflictName { get; } =
        new(
            "sync.conflict-name",
            "It has conflicting versions, and there is no free name for the conflict copy. Rename one version."
        );

    public static SyncProblem RolledBack { get; } =
        new(
            "sync.index-rolled-back",
            "The folder was restored to an earlier state, so its index was rebuilt. Look for conflict copies and for deleted files that came back."
        );

    public static SyncProblem NoSpace { get; } = new("sync.no-space", "The file system is full. Free some space.");

    public static SyncProblem AccessClash { get; } =
        new(
            "sync.permission-conflict",
            "The two sides have different Windows or NFSv4 ACLs, which cannot be combined. Sync once in one direction to choose."
        );

    public static SyncProblem BeneathAccessClash { get; } =
        new(AccessClash.Code, "It is not copied while a directory above it has different ACLs on the two sides.");

    public static SyncProblem AccessChangedWhileRemoved { get; } =
        new(
            AccessClash.Code,
            "Its permissions changed here, and the other side deleted or renamed it, so it is kept. If it was renamed, check the permissions of the new name."
        );

    public static SyncProblem NotFound { get; } =
        new("sync.file-not-found", "It was named, but does not exist or is behind a symlink. Correct the name.");

    public static SyncProblem AccessConflict(Comparison comparison, Pair<Connection> ends)
    {
        var (left, right) = comparison.Entries;
        return new(
            AccessClash.Code,
            $"Its permissions conflict: {Describe(left.Metadata)} at {ends.Left.Name}, {Describe(right.Metadata)} at "
                + $"{ends.Right.Name}. Both get {Describe(comparison.Decision.Metadata ?? comparison.Incoming.Metadata)}, "
                + "so that nobody gains access. Set the permissions that you want on either side."
        );
    }

    public static SyncProblem Cloned(string original) =>
        new(
            "sync.index-rebuilt",
            $"Its disk is a clone of the disk of {original}, so a run rebuilds its index and compares all files again."
        );

    public static SyncProblem NoHistory(int conflicts) =>
        new(
            "sync.no-history",
            $"The folders have no common history, and {Plural.Of(conflicts, "file differs", "files differ")}. "
                + "The version with the later modification time keeps the name, and the other becomes a conflict copy."
        );

    public static SyncProblem RootAccess(EntryMetadata own, string peer, EntryMetadata other) =>
        new(
            "sync.root-permissions",
            $"The top folder has {Describe(own)} and is more open than {peer}, which has {Describe(other)}. "
                + "This run cannot restrict it. Do so yourself if the files are private."
        );

    public static SyncProblem RootRestricted(EntryMetadata now, string peer) =>
        new("sync.root-restricted", $"The top folder was more open than {peer}, and now has {Describe(now)}.");

    public static SyncProblem AccountMissing(SyncAccount account) =>
        new(
            "sync.account-missing",
            (
                account.Name is null
                    ? $"The {account} has no name at the source, but is an account here"
                    : $"The {account} does not exist here"
            )
                + ", so its files are open only to root, or to an owner who exists. "
                + (account.Name is null ? "Use numeric IDs" : "Create the account, or use numeric IDs")
                + ", and sync again."
        );

    private static string Describe(EntryMetadata metadata) =>
        $"{Convert.ToString(metadata.Mode, 8)} {metadata.Uid}:{metadata.Gid}"
        + (
            metadata.Find(PosixAcl.AccessName) is not null ? " with an ACL"
            : metadata.Find(PosixAcl.DefaultName) is not null ? " with a default ACL"
            : metadata.Attributes.Count > 0 ? " with attributes"
            : ""
        );
}
