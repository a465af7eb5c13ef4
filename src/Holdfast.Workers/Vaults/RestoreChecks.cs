using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>The checks that every restore shares.</summary>
internal static class RestoreChecks
{
    /// <summary>Returns the sources and their parents that lie in the target, as paths below it.</summary>
    public static HashSet<string> SourceDirectoriesIn(string target, Snapshot snapshot)
    {
        var top = ByteText.ToRecorded(BytePaths.Absolute(target)).TrimEnd('/');
        return
        [
            .. from source in snapshot.Paths
            from path in PathParts.SelfAndAncestors(PathParts.Clean("/" + source))
            where PathParts.IsIn(path, top)
            select path[top.Length..],
        ];
    }

    public static HoldfastException WouldOverwrite(string path) =>
        new HoldfastException(
            ErrorKind.Conflict,
            "restore.would-overwrite",
            $"The restore would overwrite {NameText.ForPeople(path)}. Nothing was changed.",
            "Choose an empty directory, or allow overwriting."
        );
}
