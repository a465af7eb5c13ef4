using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Hydration;

internal static class HydrationErrors
{
    public const string DiskFullCode = "restore.disk-full";
    public const string WriteFailedCode = "restore.write-failed";
    public const string UnavailableCode = "restore.file-unavailable";

    private const int Quoted = 10;

    public static HoldfastException Damaged(string path, string what) =>
        new(
            ErrorKind.Conflict,
            "restore.state-damaged",
            $"{path} {what}, so it is unknown which data has been restored.",
            "Nothing was changed. Restore to another directory."
        );

    public static HoldfastException Untrusted(string path) =>
        new(
            ErrorKind.Conflict,
            "restore.state-untrusted",
            $"{path} must belong to root and have mode 0700, but other users have access to it. Nothing was changed.",
            "If your own chown or chmod caused this, give that directory owner root and mode 0700, "
                + "and run the command again. It holds the changes made since the restore began, so do not delete it."
        );

    public static HoldfastException TooNew(string path, int version) =>
        new(
            ErrorKind.Conflict,
            "recovery.state-too-new",
            $"{path} has format version {version}, which this release does not support.",
            "Use a newer release of Holdfast."
        );

    public static HoldfastException NotEmpty(string target, string entry) =>
        new(
            ErrorKind.Conflict,
            "restore.target-not-empty",
            $"An instant restore needs a new or empty directory, but {target} has '{ByteText.ToPrintable(entry)}'.",
            "Choose another directory, or restore without --instant. Nothing was changed."
        );

    public static HoldfastException MoveBlocked(string target, IReadOnlyList<string> names) =>
        new(
            ErrorKind.Conflict,
            "restore.move-blocked",
            $"The restored files cannot move into {target}, because it already has {Quote(names)}. Nothing was moved.",
            "Move those elsewhere and run the restore command again. The restored files are intact."
        );

    public static HoldfastException WouldHide(string target, IReadOnlyList<string> names) =>
        new(
            ErrorKind.Conflict,
            "restore.target-not-empty",
            $"{Quote(names)} appeared in {target} while the instant restore was stopped, and resuming would hide that. "
                + "Nothing was changed.",
            "Stop the program that wrote there, move its files elsewhere, and run the command again."
        );

    public static HoldfastException ForeignFiles(string target, IReadOnlyList<string> names) =>
        new(
            ErrorKind.Conflict,
            InstantServer.ForeignFilesCode,
            $"{Quote(names)} appeared in {target} itself, outside the instant restore.",
            "Such files are kept. Find the program that wrote them: it did not see the restored files."
        );

    public static HoldfastException ReservedName() =>
        new(
            ErrorKind.Conflict,
            "restore.reserved-name",
            $"The snapshot has an entry {UnfinishedRestore.DirectoryName}, a name that an instant restore needs.",
            "Exclude it, or restore without --instant."
        );

    public static HoldfastException Unavailable(string path, HoldfastException cause) =>
        new(
            cause.Kind,
            UnavailableCode,
            $"Part of {ByteText.ToPrintable(path)} cannot be restored: {cause.Message}",
            "Repair the vault, or delete the file. Hydration continues with the other files and retries.",
            cause
        );

    public static HoldfastException WriteFailed(string target, LinuxError cause) =>
        cause.Number is Errno.NoSpace or Errno.QuotaExceeded
            ? new(
                ErrorKind.Unavailable,
                DiskFullCode,
                $"The disk of the instant restore at {target} is full.",
                "Free some space or enlarge the file system. Hydration then continues.",
                cause
            )
            : new(
                ErrorKind.Unavailable,
                WriteFailedCode,
                $"The instant restore at {target} cannot write: {cause.Message}.",
                "Check the disk and the kernel log.",
                cause
            );

    private static string Quote(IReadOnlyList<string> names) =>
        string.Join(
            ", ",
            names.Order(StringComparer.Ordinal).Take(Quoted).Select(name => $"'{ByteText.ToPrintable(name)}'")
        ) + (names.Count > Quoted ? $" and {names.Count - Quoted} more" : "");
}
