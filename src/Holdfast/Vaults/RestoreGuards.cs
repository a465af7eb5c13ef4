using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>The warnings and confirmations that come before a restore writes anything.</summary>
internal sealed class RestoreGuards
{
    private const string TargetChecked = "restore-target-checked";

    public Option<bool> Yes { get; } = Confirmation.Option();

    public Option<bool> NoOverwrite { get; } =
        new("--no-overwrite") { Description = "Fail without changing anything if a file would be overwritten." };

    public OverwriteOption Overwrite { get; } = new();

    public Option<bool> OwnershipByName { get; } =
        new("--ownership-by-name") { Description = "Find owners, groups and the accounts in ACLs by name." };

    public Option<bool> NumericOwners { get; } =
        new("--numeric-owners") { Description = "Keep the numbers of owners, even if they are other accounts here." };

    public Option<bool> ReplaceSource { get; } =
        new("--replace-source")
        {
            Description = "Keep the links and settings of a PostgreSQL that is restored at another path.",
        };

    /// <summary>Returns whether owners go by name; null if neither option is given.</summary>
    public bool? ReadOwnership(Invocation run) =>
        (run.Get(OwnershipByName), run.Get(NumericOwners)) switch
        {
            (false, false) => null,
            (true, true) => throw new UsageException(
                "option-conflict",
                $"{OwnershipByName.Name} cannot be combined with {NumericOwners.Name}.",
                "Remove one of them."
            ),
            var (byName, _) => byName,
        };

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

        var lacksFiles = snapshot.Facts.IsIncomplete || snapshot.HasTag(ReservedTags.Repaired);
        if (lacksFiles && !Confirmation.IsPossible(run, Yes))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.delete-unsafe",
                $"Snapshot {snapshot.ShortId} lacks files, and --delete could remove their only copies.",
                "Nothing was changed. Review the deletions with --dry-run, then add --yes."
            );
        }

        var risk = lacksFiles ? "The snapshot lacks files, so this can remove their only copies. " : "";
        Confirmation.Ask(run, Yes, $"{risk}Delete files that are not in the snapshot?");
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

    private static async Task RefuseOverwriteAsync(Invocation run, Func<Task<string?>> findConflict)
    {
        // A resumed command job must not mistake its own half-written files for the user's.
        var checkpoint = $"{TargetChecked} {Uri.EscapeDataString(run.Parsed.GetValue<string>("--target")!)}";
        if (run.Surroundings.Environment(CommandWorker.CheckpointVariable) == checkpoint)
            return;

        if (await findConflict() is { } path)
            throw RestoreChecks.WouldOverwrite(path);

        if (!run.Json && run.Surroundings.Environment(CommandJob.AttemptVariable) is { Length: > 0 })
            run.Report.Out.WriteLine(CommandWorker.CheckpointLine(checkpoint));
    }
}
