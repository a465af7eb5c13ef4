using Holdfast.Contracts.Formatting;
using Holdfast.Model.Points;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Selects the one snapshot that all files of a VM come from.</summary>
internal static class VmSnapshots
{
    /// <param name="hasAllDisks">Looks into a snapshot, because only running VMs are recorded in its facts.</param>
    /// <exception cref="HoldfastException">The named snapshot is unknown or ambiguous.</exception>
    public static async Task<VmFacts> AssignAsync(
        VmFacts facts,
        SnapshotSelector selector,
        IReadOnlyList<Snapshot> snapshots,
        Func<Snapshot, Task<bool>> hasAllDisks
    )
    {
        var (role, volumes) = (facts.Vm.Role, facts.Volumes.Select(volume => volume.Id).ToList());
        var candidates = snapshots.Where(one => MayHold(one, facts)).ToList();
        facts = facts with
        {
            Hosts =
            [
                .. candidates
                    .Where(one => !selector.IsOfOtherCluster(one) && !one.Facts.Volumes.Any(volumes.Contains))
                    .Select(one => one.Hostname)
                    .Distinct()
                    .Order(StringComparer.Ordinal),
            ],
        };
        if (facts.Options.Undo is not null)
            return facts;

        selector = selector with
        {
            VmKeys = [.. selector.Forks.KeysOfVm(role), .. volumes.Select(ForkHistory.KeyOfVolume)],
        };
        if (facts.Options.Snapshot is { } id and not "latest")
            return With(selector.Named(new SnapshotChoice(id, "").FindById(snapshots), role), []);

        List<Snapshot> lacking = [];
        foreach (var candidate in candidates.Where(selector.Accepts).OrderByDescending(one => one.Time))
        {
            if (await hasAllDisks(candidate))
                break;
            lacking.Add(candidate);
        }

        return With(selector.Select(candidates.ExceptBy(lacking.Select(one => one.Id), one => one.Id), role), lacking);

        VmFacts With(SelectedSnapshot selected, List<Snapshot> skipped) =>
            facts with
            {
                Snapshot = selected.Snapshot,
                SnapshotWarnings = [.. selected.Warnings, .. SkipWarnings(skipped, role)],
            };
    }

    /// <summary>A path alone proves nothing, because a machine outside the cluster can have the same one.</summary>
    public static bool MayHold(Snapshot snapshot, VmFacts facts) =>
        VmDiskRecord.Of(snapshot).Any(disk => disk.Role == facts.Vm.Role)
        || (
            DatabaseFacts.Of(snapshot) is null
            && !snapshot.Facts.IsMachine
            && facts.Vm.Disks.Any(disk => snapshot.Paths.Any(source => PathParts.IsIn(disk, source)))
            && (
                facts.Volumes.Any(volume => snapshot.Facts.Volumes.Contains(volume.Id))
                || facts.Vm.Owners.Contains(snapshot.Facts.Node)
            )
        );

    private static IEnumerable<string> SkipWarnings(List<Snapshot> lacking, string role) =>
        from newest in lacking.Take(1)
        select $"Snapshot {newest.ShortId} of {role}, from {Phrases.Instant(newest.Time)}, is skipped because it does "
            + "not have all of the VM's disks as files."
            + (lacking.Count == 1 ? "" : $" The same applies to {lacking.Count - 1} more.");
}
