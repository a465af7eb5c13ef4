using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>File operations that the restores of all engines share.</summary>
internal static class RestoreFiles
{
    public const string LostAndFound = "lost+found";

    /// <exception cref="HoldfastException"><c>database.folder-not-empty</c></exception>
    public static void RequireEmpty(string directory)
    {
        if (!IsEmpty(directory))
            throw DatabaseErrors.FolderNotEmpty(directory);
    }

    /// <summary>Whether a directory is missing, or has nothing but what a new file system has.</summary>
    public static bool IsEmpty(string directory) =>
        Directory.Exists(directory)
            ? new DirectoryInfo(directory)
                .EnumerateFileSystemInfos()
                .All(entry => entry is DirectoryInfo { Name: LostAndFound, LinkTarget: null })
            : !File.Exists(directory);

    /// <summary>Awaits a restore and reports a full, read-only or inaccessible target as such.</summary>
    /// <exception cref="HoldfastException"><c>database.write-failed</c></exception>
    public static async Task<RestoredDatabase> WithWriteErrorsAsync(string directory, Task<RestoredDatabase> restore)
    {
        try
        {
            return await restore;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.write-failed",
                $"Cannot restore to '{directory}': {error.Message}",
                "Check the free space and permissions there, remove any partly restored files, and retry.",
                error
            );
        }
    }

    /// <summary>Replaces a file that only its owner can read. A symlink of that name is never followed.</summary>
    public static void Write(string path, string text, FileOwner owner)
    {
        File.Delete(path);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using (var file = new FileStream(path, options))
            file.Write(ByteText.Encode(text));
        owner.Take(path);
    }
}
