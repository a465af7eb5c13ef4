using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Restores;

/// <summary>Recognizes a stopped instant restore, whose files have holes where data is still missing.</summary>
public static class UnfinishedRestore
{
    /// <summary>The directory in the target that holds the files and the state. It is hidden while mounted.</summary>
    public const string DirectoryName = ".holdfast-instant";

    /// <summary>Marks a finished target. It describes that very directory, so no restore sets or removes it.</summary>
    internal const string FinishedAttribute = "trusted.holdfast.instant-restore";

    internal const string Explanation = "This is a stopped instant restore, and its files are incomplete";

    public static bool IsIn(string directory) => BytePaths.IsDirectory($"{directory}/{DirectoryName}");

    /// <summary>Whether an absolute path is such a directory or lies in one.</summary>
    public static bool Contains(string path) => $"{path}/".Contains($"/{DirectoryName}/", StringComparison.Ordinal);

    /// <exception cref="HoldfastException"><c>restore.unfinished</c>.</exception>
    public static void RequireAbsent(string directory)
    {
        if (!IsIn(directory))
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "restore.unfinished",
            $"{directory} holds an unfinished instant restore.",
            $"Run its command again to resume it, or delete it: holdfast recovery discard {directory}"
        );
    }
}
