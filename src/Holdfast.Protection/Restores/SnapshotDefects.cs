using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Restores;

/// <summary>Describes what is wrong with the part of a snapshot that is used. Pure.</summary>
public static class SnapshotDefects
{
    /// <summary>The error that ends a restore of a repaired snapshot; null for any other.</summary>
    /// <param name="target">Where the rest was written; null for a dry run.</param>
    public static HoldfastException? RepairFailure(Snapshot snapshot, string? target) =>
        snapshot.HasTag(ReservedTags.Repaired)
            ? new(
                ErrorKind.Conflict,
                "restore.snapshot-repaired",
                $"Snapshot {snapshot.ShortId} was repaired and lacks data."
                    + (target is null ? "" : $" The rest was written to {NameText.ForPeople(target)}."),
                "Restore missing or corrupt files from an older snapshot or a copy of the vault."
            )
            : null;

    /// <summary>The error for a repaired snapshot that would replace a file, which may be its last good copy.</summary>
    public static HoldfastException RepairedOverwrite(Snapshot snapshot, string path) =>
        new(
            ErrorKind.Conflict,
            "restore.repaired-overwrite",
            NameText.ForPeople(
                $"Snapshot {snapshot.ShortId} was repaired and lacks data, so it must not replace {path}. "
                    + "Nothing was changed."
            ),
            "Choose a new target, or another snapshot. 'restore --overwrite never' adds only the missing files."
        );

    /// <summary>Returns the sources, mounts and databases that the backup missed, and that the use includes.</summary>
    internal static IEnumerable<string> MissedSources(Snapshot snapshot, SnapshotUse use) =>
        from source in snapshot.Facts.MissedSources
        let root = snapshot.Facts.Coverage?.Roots.FirstOrDefault(one => PathParts.IsIn(source, one.Source))
        where use.Includes(root is null ? source : PathParts.Clean($"{root.Location}/{source[root.Source.Length..]}"))
        select source;

    internal static IEnumerable<string> Warnings(Snapshot snapshot, SnapshotUse use)
    {
        var id = snapshot.ShortId;
        if (snapshot.HasTag(ReservedTags.Repaired))
            yield return $"Snapshot {id} was repaired: files whose data was lost are missing or corrupt. "
                + "Use an older snapshot or a copy of the vault for them.";
        if (snapshot.Facts.Suspicion is { } suspicion)
            yield return $"Snapshot {id} is suspect: {suspicion}. Restore that one for the earlier files.";
        if (!snapshot.Facts.IsIncomplete)
            yield break;

        var cause = snapshot.Facts.MissedSources is { Count: > 0 } missed
            ? $"it has no data from {string.Join(", ", missed)}"
            : "its backup could not read some files";
        yield return $"Snapshot {id} is incomplete: {cause}. 'holdfast snapshots' lists the others.";
        foreach (var path in use.IsInspection ? [] : (snapshot.Facts.Coverage?.Skipped ?? []).Where(use.Includes))
            yield return $"Unreadable or skipped in snapshot {id}: {path}";
    }

    /// <summary>The error for a latest snapshot that is suspect, or that missed what is wanted.</summary>
    internal static HoldfastException Refusal(Snapshot newest, bool isSuspect, Snapshot? good, SnapshotUse use)
    {
        var defect = isSuspect
            ? "is suspect: most files were replaced with data that looks encrypted"
            : $"is from a failed backup: it has no usable data from {string.Join(", ", MissedSources(newest, use))}";
        var other = good is null
            ? "The vault has no good snapshot of that data."
            : $"The newest good snapshot is {SnapshotSelector.Describe(good)}.";
        var message = NameText.ForPeople($"{SnapshotSelector.Describe(newest)}, {defect}. {other}");
        var hint = $"Nothing was changed. Instead of 'latest', give a snapshot ID, such as {(good ?? newest).ShortId}.";
        return isSuspect
            ? new HoldfastException(
                ErrorKind.Conflict,
                "restore.latest-suspect",
                $"The latest snapshot, {message}",
                hint
            )
            : new HoldfastException(
                ErrorKind.Conflict,
                "restore.latest-empty",
                $"The latest snapshot, {message}",
                hint
            );
    }
}
