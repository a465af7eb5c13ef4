using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Endpoints;

/// <summary>The problems of single paths, and warnings.</summary>
internal static class SyncProblems
{
    public const string UnreadableCode = "sync.unreadable";

    public static SyncProblem SpecialFile { get; } =
        new("sync.special-file", "Sockets, FIFOs and devices are not synced. Exclude it to silence this warning.");

    public static SyncProblem Unmounted { get; } =
        new(
            "sync.unmounted",
            "The file system that was mounted here is gone. Mount it again, or copy all its files here. To accept the "
                + "directory as it is, rename it, sync, and rename it back. "
                + "The missing files are then deleted."
        );

    public static SyncProblem MountedOver { get; } =
        new(
            "sync.mounted-over",
            "A file system was mounted here and hides synced files. Unmount it, copy the current files into it, "
                + "or exclude the directory. To delete the files, unmount it, delete them and sync first."
        );

    public static SyncProblem MountReplaced { get; } =
        new(
            MountedOver.Code,
            "Another file system is mounted here and lacks synced files, or has older ones. Mount the previous one, "
                + "copy the current files, or exclude the directory. "
                + "To delete the files, unmount it, remove the directory and sync."
        );

    public static SyncProblem HistoryRetired { get; } =
        new(
            "sync.history-retired",
            "The directory left this sync earlier, or belonged to a former sync of this name, so it starts with "
                + "a first run. Files that were deleted in the meantime may come back."
        );

    public static SyncProblem VersionsGrow { get; } =
        new(
            "sync.versions-growing",
            "The file system is more than 90% full, and replaced files are still kept. "
                + "Keep versions for fewer days, exclude the file, or delete directories in .holdfast/versions."
        );

    public static SyncProblem PathTooLong { get; } =
        new("sync.path-too-long", "It contains a name above 255 bytes or a path above 4095 bytes. Shorten it.");

    public static SyncProblem NameCollision { get; } =
        new(
            "sync.name-collision",
            "This file system already has the name in another letter case or Unicode form. Rename one of them."
        );

    public static SyncProblem NameRefused { get; } =
        new("sync.write-failed", "This file system does not allow its name, or would change it. Rename or exclude it.");

    public static SyncProblem WindowsOwnerLost { get; } =
        new(
            "sync.metadata-lost",
            "Cannot set the Windows owner. This is reported once. To preserve it, mount the share as an administrator."
        );

    public static SyncProblem WindowsAclUnstored { get; } =
        new(
            "sync.metadata-lost",
            "This file system cannot store Windows ACLs, so only the mode protects the file, and it may admit everybody. "
                + "This is reported once. Restrict the folder, or mount the share with file_mode and dir_mode."
        );

    public static SyncProblem InUse { get; } =
        new("sync.file-in-use", "A program has the file open for writing. It is updated once the program closes it.");

    public static SyncProblem Excluded { get; } =
        new("sync.excluded", "This endpoint excludes the path. Use the same filters at every endpoint.");

    public static SyncProblem VersionNotFound { get; } =
        new("sync.version-not-found", "The version has expired or was already restored. List the versions again.");

    public static SyncProblem ForeignVersion { get; } =
        new(
            "sync.foreign-version",
            "Another account kept this version. Restore it as the owner of its directory in .holdfast/versions."
        );

    public static SyncProblem RestoreBlocked { get; } =
        new("sync.restore-blocked", "A directory has this name, or a parent is not a directory. Rename it and retry.");

    public static SyncProblem PathChanged { get; } =
        new("sync.undo-failed", "It changed during the restore. Restore it again.");

    public static SyncProblem Unreadable(LinuxError error) =>
        new(UnreadableCode, $"It cannot be read ({error.Message}). {AdviceFor(error)}");

    public static SyncProblem ManifestDamaged(string bucket) =>
        new(
            "sync.manifest-damaged",
            $"The manifest in .holdfast/versions/{bucket} is damaged or has a newer format, so some versions are not "
                + "listed. Their content is in the numbered files there. Copy what you need, then delete the directory."
        );

    public static SyncProblem VersionsUnavailable(SyncPath volume) =>
        new(
            "sync.versions-unavailable",
            $"Some versions were kept in {volume}/.holdfast/versions, which is missing. Mount the file system there. "
                + "If it was retired, create that directory to confirm that they are gone."
        );

    public static SyncProblem IndexIgnored(string cause) =>
        new(
            "sync.index-ignored",
            $"The sync index {cause}, so this plan treats the folder as new. "
                + "If a real run can use the index, it may delete or overwrite other files."
        );

    /// <summary>Adds the news of a rescued edit to a result.</summary>
    public static OperationResult WithRescue(OperationResult result, SyncPath? rescued)
    {
        if (rescued is not { } path)
            return result;
        var text = $"It was edited twice while it was being replaced. One edit was saved as {path}. Merge the two.";
        return result with
        {
            Problem = result is { Outcome: not OperationOutcome.Applied, Problem: { } cause }
                ? cause with
                {
                    Message = $"{cause.Message} {text}",
                }
                : new("sync.edit-rescued", text),
        };
    }

    public static SyncProblem MetadataLost(string what) =>
        new(
            "sync.metadata-lost",
            $"Cannot set {what}. This is reported once. To preserve it, sync as root to a file system that supports it."
        );

    public static SyncProblem VersionsThinned(SyncPath path) =>
        new(
            "sync.versions-thinned",
            $"{path} is overwritten so often that some of its intermediate versions are removed early. "
                + "The oldest, the newest and local edits stay."
        );

    /// <param name="limit">The size limit, if that was the cause; null if the file system was almost full.</param>
    public static SyncProblem VersionsRemoved(int count, long bytes, long? limit, List<SyncPath> lastCopies)
    {
        const int Listed = 5;
        var cause = limit is { } size
            ? $"they exceeded their limit of {ByteSize.Describe(size)}"
            : "the file system is almost full";
        var text =
            $"This sync removed {Plural.Of(count, "kept version")} ({ByteSize.Describe(bytes)}) early, because {cause}.";
        return lastCopies.Count == 0
            ? new("sync.versions-removed", $"{text} To keep more, add space or raise keep-size.")
            : new(
                "sync.last-copy-removed",
                $"{text} That includes the last copy of {Plural.Of(lastCopies.Count, "deleted file")}: "
                    + $"{string.Join(", ", lastCopies.Take(Listed))}{(lastCopies.Count > Listed ? ", …" : "")}. "
                    + "To keep more, add space or raise keep-size."
            );
    }

    public static SyncProblem VersionsUnmeasured(string root, LinuxError error) =>
        new(
            VersionsGrow.Code,
            $"The size of the kept versions in {root} cannot be limited ({error.Message}). Check .holdfast/versions."
        );

    public static SyncProblem VersionsMissing(int count) =>
        new(
            "sync.versions-removed",
            $"{Plural.Of(count, "selected version was", "selected versions were")} removed to free space. Restore from a backup."
        );

    public static SyncProblem RenamedContentGone(SyncPath movedTo) =>
        new(
            VersionNotFound.Code,
            $"The sync renamed it to {movedTo}, which has been edited or removed since. Look there, or in a backup."
        );

    public static SyncProblem RestoredMoreOpen { get; } =
        new(
            "sync.permissions-widened",
            "It has its old permissions again, which allow more than the replaced file's. Check them."
        );

    public static SyncProblem PrivilegesNotRestored { get; } =
        new(
            "sync.metadata-lost",
            "Its setuid bit, setgid bit or capability was not restored, because it may have been edited since. Check it and set them by hand."
        );

    public static SyncProblem FileExcluded(string pattern, string path) =>
        new(
            "sync.file-excluded",
            $"The pattern '{ControlCharacters.EscapeLine(pattern)}' also excludes files, such as {path}. "
                + "Add * after its slash to exclude only what directories contain, or remove the slash to exclude both."
        );

    public static SyncProblem IndexRebuilt(string root, string cause) =>
        new(
            "sync.index-rebuilt",
            $"The sync index of {root} {cause}. It is rebuilt, and all files are compared again."
        );

    public static SyncProblem RunNotMarked(LinuxError error) =>
        new(
            "sync.write-failed",
            $"It was not changed, because .holdfast/last-run cannot be replaced ({error.Message}) and an undo would "
                + "pick an earlier run. Delete that file, or let the sync's account write to .holdfast."
        );

    public static OperationResult ResultOf(LinuxError error) =>
        error.Number switch
        {
            Errno.NoSpace or Errno.QuotaExceeded => new(
                OperationOutcome.NoSpace,
                Problem: new(
                    "sync.no-space",
                    "The file system or the quota is full. Free some space. Kept versions are in .holdfast/versions."
                )
            ),
            Errno.NoSuchFile or Errno.NotAFolder => new(OperationOutcome.Stale),
            Errno.NotEmpty => new(OperationOutcome.NotEmpty),
            Errno.WouldBlock => Failed(InUse),
            _ => Failed(new("sync.write-failed", $"It cannot be written ({error.Message}). {AdviceFor(error)}")),
        };

    public static OperationResult Failed(SyncProblem problem) => new(OperationOutcome.Failed, Problem: problem);

    private static string AdviceFor(LinuxError error) =>
        error.Number switch
        {
            Errno.AccessDenied or Errno.NotPermitted =>
                "Check the permissions of the path and its directory for the sync's account, or exclude it.",
            Errno.ReadOnlyFileSystem => "Remount the file system read-write.",
            Errno.NameTooLong or Errno.InvalidArgument =>
                "This file system may not allow its name. Rename or exclude it.",
            Errno.NotSupported =>
                "This file system does not support it. For symlinks, mount an SMB share with mfsymlinks.",
            Errno.Busy =>
                "A program may have it open on the file server. If it is a mount point, give it a sync of its own.",
            Errno.CrossDevice =>
                "It may be a mount point, or have its own quota or encryption key. Give it a sync of its own.",
            Errno.NotConnected or Errno.Stale => "Check the file server, and mount the share again.",
            _ => "Check the kernel log, and the disk or file server.",
        };
}
