using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cli.Workers;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Vaults;

/// <summary>The warnings and confirmations that come before a restore writes anything.</summary>
internal sealed class RestoreGuards
{
    private const string TargetChecked = "restore-target-checked";

    public Option<bool> Yes { get; } = Confirmation.Option();

    public Option<bool> NoOverwrite { get; } =
        new("--no-overwrite") { Description = "Fail without changing anything if a file would be overwritten." };

    public OverwriteOption Overwrite { get; } = new();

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

    /// <summary>Warns, and asks, before <c>--delete</c> with a snapshot that cannot tell what was skipped.</summary>
    public void ConfirmDelete(Invocation run, Snapshot snapshot, bool dryRun)
    {
        if (SnapshotCoverage.Of(snapshot) is not null)
            return;

        run.Report.Warn(
            $"Snapshot {snapshot.ShortId} does not record every file that its backup skipped. "
                + "--delete may remove files that were unreadable, or excluded by an option other than --exclude."
        );
        if (dryRun)
            return;

        if ((snapshot.Facts.IsIncomplete || snapshot.HasTag(ReservedTags.Repaired)) && !run.Get(Yes))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.delete-unsafe",
                $"Snapshot {snapshot.ShortId} lacks files, and --delete could remove their only copies.",
                "Nothing was changed. Review the deletions with --dry-run, then add --yes."
            );
        }

        Confirmation.Ask(run, Yes, "Delete files that are not in the snapshot?");
    }

    /// <summary>Refuses with <c>--no-overwrite</c>, or asks at a terminal, if a file would be overwritten.</summary>
    /// <param name="inPlace">Whether the target is the original location, where overwriting is the purpose.</param>
    /// <param name="findConflict">Returns such a file, or null. Called only if the answer matters.</param>
    public async Task ConfirmOverwriteAsync(Invocation run, bool inPlace, Func<Task<string?>> findConflict)
    {
        if (run.Get(NoOverwrite))
        {
            await RefuseOverwriteAsync(run, findConflict);
            return;
        }

        var asks = !inPlace && run.Surroundings.CanAsk && !run.Json && !run.Get(Yes) && !run.Has(Overwrite);
        if (asks && await findConflict() is { } path)
            Confirmation.Ask(run, Yes, $"{NameText.ForPeople(path)} already exists. Overwrite all files that differ?");
    }

    public static HoldfastException WouldOverwrite(string path) =>
        new HoldfastException(
            ErrorKind.Conflict,
            "restore.would-overwrite",
            $"The restore would overwrite {NameText.ForPeople(path)}. Nothing was changed.",
            "Choose an empty directory, or allow overwriting."
        );

    private static async Task RefuseOverwriteAsync(Invocation run, Func<Task<string?>> findConflict)
    {
        // A resumed command job must not mistake its own half-written files for the user's.
        var checkpoint = $"{TargetChecked} {Uri.EscapeDataString(run.Parsed.GetValue<string>("--target")!)}";
        if (run.Surroundings.Environment(CommandWorker.CheckpointVariable) == checkpoint)
            return;

        if (await findConflict() is { } path)
            throw WouldOverwrite(path);

        if (!run.Json && run.Surroundings.Environment(CommandWorker.AttemptVariable) is { Length: > 0 })
            run.Report.Out.WriteLine(CommandWorker.CheckpointLine(checkpoint));
    }
}
