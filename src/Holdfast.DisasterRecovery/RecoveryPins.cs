using Holdfast.Protection.Reporting;
using Holdfast.Vault.Locks;

namespace Holdfast.DisasterRecovery;

/// <summary>Pins the snapshots of a recovery until it ends.</summary>
internal sealed class RecoveryPins(DisasterRecoveryContext context)
{
    private const string HolderPrefix = "'holdfast recover ";

    public async Task AddAsync(DisasterRecoveryJournal journal, CancellationToken cancellationToken)
    {
        // Spare hosts can be erased at any time, and their pin would then stay in production's vault.
        if (journal.Plan.Snapshots.Count == 0 || journal.Options.ContainsKey(Rebuilds.RebuildOptions.Rehearse))
            return;
        var holder = $"{HolderPrefix}{journal.Plan.Scenario}' on {Environment.MachineName}";
        var snapshots = journal.Plan.Snapshots.Select(snapshot => snapshot.Id).Distinct();
        try
        {
            await SnapshotPins.EnsureAsync(
                context.Vault,
                new(journal.Id, holder, journal.Started, [.. snapshots]),
                cancellationToken
            );
        }
        catch (HoldfastException refused) when (VaultWarnings.ForMissingLock(refused) is { } warning)
        {
            context.Warn(warning);
        }
    }

    /// <summary>Removes a recovery's pin.</summary>
    /// <returns>A sentence for each pin that stays on its snapshots, with the command that removes it.</returns>
    public async Task<IReadOnlyList<string>> RemoveAsync(
        DisasterRecoveryJournal journal,
        CancellationToken cancellationToken
    )
    {
        var unpin = $"holdfast vault unpin {journal.Id} --vault {PlanText.Quote(journal.VaultName ?? journal.Vault)}";
        try
        {
            var isRemoved = await SnapshotPins.RemoveAsync(context.Vault, journal.Id, cancellationToken);
            if (journal.Plan.Snapshots.Count == 0)
                return [];
            if (!isRemoved && context.VaultLocation != journal.Vault)
                return [$"The pin in {journal.Vault} stays. Remove it with '{unpin}'."];

            // A recovery that this one took over may have lost its machine, and its journal with it.
            return
            [
                .. from pin in await SnapshotPins.ListAsync(context.Vault, cancellationToken)
                where pin.Holder.StartsWith(HolderPrefix, StringComparison.Ordinal)
                where journal.Plan.Snapshots.Any(snapshot => pin.Snapshots.Contains(snapshot.Id))
                select $"The snapshots are still pinned by {pin.Holder}. Run 'holdfast recover cancel' there, "
                    + $"or 'holdfast vault unpin {pin.Id}' if that machine is lost.",
            ];
        }
        catch (HoldfastException error)
        {
            return [$"{error.Message} The snapshots stay pinned; run '{unpin}'."];
        }
    }
}
