using Holdfast.Blocks.ImageFiles;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Processes;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Mounts;

/// <summary>Checks the directory that something is to be mounted on.</summary>
public static class MountPoint
{
    /// <summary>Removes what a killed mount left there, and returns the directory without symbolic links.</summary>
    /// <param name="needed">The directories that the mounting process uses, and their descriptions.</param>
    /// <exception cref="HoldfastException"><c>mount.bad-directory</c>, <c>mount.overlap</c>.</exception>
    public static async Task<string> PrepareAsync(
        string directory,
        IEnumerable<(string Path, string What)> needed,
        Action<string> warn
    )
    {
        var path = directory.Length > 0 ? Resolve(directory) : throw BadDirectory("''", "is not a directory");
        if (await FuseMount.ClearDeadAsync(path) || ImageMounts.ClearDead(path))
            warn($"Removed the dead mount that a killed process left on {path}.");

        // A process that reads its own mount can hang for good.
        foreach (var (other, what) in needed)
        {
            var resolved = Resolve(other);
            if (Contains(path, resolved) || Contains(resolved, path))
            {
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "mount.overlap",
                    $"The mount point {path} overlaps {what} {other}.",
                    "Choose a directory outside it."
                );
            }
        }

        RequireEmpty(path);
        if (WarnOfWorkingDirectory(path) is { } warning)
            warn(warning);
        return path;
    }

    /// <exception cref="HoldfastException"><c>mount.bad-directory</c>.</exception>
    public static void RequireEmpty(string path)
    {
        try
        {
            var mounted = ImageMounts.At(path);
            if (mounted?.FileSystem == FuseMount.FileSystemType)
                throw BadDirectory(path, "is already mounted");
            if (!Directory.Exists(path))
                throw BadDirectory(path, Path.Exists(path) ? "is not a directory" : "does not exist");
            if (Directory.EnumerateFileSystemEntries(path).Any())
                throw BadDirectory(path, mounted is null ? "is not empty" : "is already mounted and not empty");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw BadDirectory(path, $"cannot be read: {error.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Returns a warning for the processes that a mount on a directory would not reach, or null.</summary>
    public static string? WarnOfWorkingDirectory(string path)
    {
        // This command's own launcher ends with it.
        var own = ProcessFiles.NameOf(Environment.ProcessId);
        List<MountUser> users =
        [
            .. ProcessFiles
                .FindWorkingIn(path)
                .Select(id => new MountUser(id, ProcessFiles.NameOf(id)))
                .Where(user => user.Program != own),
        ];
        return users.Count == 0
            ? null
            : $"{path} is the working directory of {MountUser.Describe(users)}. A program sees the files only after "
                + $"it enters the directory again: cd {path}";
    }

    private static bool Contains(string directory, string path) =>
        (path + "/").StartsWith(directory.TrimEnd('/') + "/", StringComparison.Ordinal);

    // Also for a path whose last components do not exist yet.
    private static string Resolve(string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return BytePaths.Resolve(path) ?? Path.Join(Resolve(Path.GetDirectoryName(path)!), Path.GetFileName(path));
    }

    private static HoldfastException BadDirectory(string path, string cause) =>
        new(ErrorKind.Invalid, "mount.bad-directory", $"The mount point {path} {cause}.", "Choose an empty directory.");
}
