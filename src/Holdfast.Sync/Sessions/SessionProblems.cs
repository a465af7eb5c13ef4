using Holdfast.Sync.Model;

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
}
