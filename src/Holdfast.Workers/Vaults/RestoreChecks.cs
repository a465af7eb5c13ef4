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

    /// <summary>Warns of a repaired or incomplete snapshot. One that missed all its data must be named by its ID.</summary>
    public static void CheckCompleteness(Action<string> warn, SnapshotChoice choice, Snapshot snapshot)
    {
        if (snapshot.HasTag(ReservedTags.Repaired))
            warn(
                $"Snapshot {snapshot.ShortId} was repaired: files whose data was lost are missing or corrupt. Use an older snapshot or a copy of the vault for them."
            );
        if (snapshot.Facts.Suspicion is { } suspicion)
            warn(
                NameText.ForPeople(
                    $"Snapshot {snapshot.ShortId} is suspect: {suspicion}. Restore that one for the earlier files."
                )
            );
        if (!snapshot.Facts.IsIncomplete)
            return;

        var cause = snapshot.Facts.MissedSources is { Count: > 0 } missed
            ? $"it has no data from {NameText.ForPeople(string.Join(", ", missed))}"
            : "its backup could not read some files";
        if (choice.Name == "latest" && snapshot.Facts is { MissedSources.Count: > 0, UsedBytes: 0 })
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.latest-empty",
                $"The latest snapshot, {snapshot.ShortId}, is from a failed backup: {cause}.",
                "Nothing was changed. Choose a snapshot ID from 'holdfast snapshots'."
            );
        }

        warn($"Snapshot {snapshot.ShortId} is incomplete: {cause}. 'holdfast snapshots' lists the others.");
    }

    public static HoldfastException WouldOverwrite(string path) =>
        new HoldfastException(
            ErrorKind.Conflict,
            "restore.would-overwrite",
            $"The restore would overwrite {NameText.ForPeople(path)}. Nothing was changed.",
            "Choose an empty directory, or allow overwriting."
        );
}
