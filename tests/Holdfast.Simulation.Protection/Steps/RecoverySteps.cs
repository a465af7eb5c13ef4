using Holdfast.Agent.DisasterRecovery;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Model.Points;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Checks;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Steps;

/// <summary>Stands for <c>recover volume</c>, and checks invariant 9.</summary>
internal static class RecoverySteps
{
    public static StepKind Recover { get; } = new("recover", 0, Plan);

    private static PlannedStep? Plan(Site site, Random random)
    {
        var (world, vault) = (site.World, random.PickVault(site));
        var candidates = vault.Files.FindAll(file =>
            file.IsComplete && file.Backup.Source == world.Disks && !world.Disks.Paths.Except(file.Backup.Paths).Any()
        );
        if (world.RunsRelease || candidates.Count == 0)
            return null;
        var named = random.OneIn(3) ? random.Pick(candidates) : null;
        DateTimeOffset? asOf =
            named is not null || random.OneIn(2) ? null : world.Now.AddMinutes(-random.Next(1, 20 * 24 * 60) - 0.5);
        var point = named?.Backup.ToString() ?? (asOf is { } time ? Calendar.Describe(time) : "the default");
        var backsUp = !random.OneIn(3);
        return new($"recover {world.Disks} from vault {vault.Name} to {point}{(backsUp ? ", and back up" : "")}", () =>
        {
            var file = named ?? Check(world, candidates, asOf, Select(site, vault, asOf));

            // The plan refuses damaged data, and the administrator a date that is wrong.
            if (file is not { HasHiddenDamage: false, HasKnownDamage: false })
                return;
            if (!world.Disks.Lineage.HasState(file.Backup.Time))
                return;
            var items = world.Disks.Paths.Select(path => ForkHistory.KeyOfVolume(World.DiskId(path)));
            site.Cluster.RecordFork(new([.. items], file.Snapshot.Time) { At = world.Now });
            site.Monitoring.NoteChange();
            world.Disks.Lineage.GoBack(world.Now, file.Backup.Time);
            foreach (var other in world.Locations.Values)
                other.Expired.Clear(); // The rules now keep older backups in place of the abandoned ones.
            site.Runner.Run(job => backsUp && job.IsBackup && world.SourceIn(job.Item) == world.Disks);
        });
    }

    private static SnapshotFile? Select(Site site, MemoryVault vault, DateTimeOffset? asOf)
    {
        var snapshots = vault.Files.ConvertAll(file => file.Snapshot);
        var selector = ClusterLayouts.Of(site.Cluster.View).SelectorAt(site.World.Now).WithForksIn(snapshots);
        var disks =
            from path in site.World.Disks.Paths
            select (new LayoutVolume(site.World.Disks.Name, Path.GetFileName(path), "", path), (string?)null);
        var forks = site.Mistake == Mistake.RecoveryIgnoresForks ? ForkHistory.Empty : selector.Forks;
        var run = VolumeSnapshots.SelectRun(selector with { AsOf = asOf, Forks = forks }, snapshots, [.. disks]);
        return vault.Files.Find(file => file.Backup.Id == run.Snapshot?.Id);
    }

    private static SnapshotFile? Check(
        World world,
        List<SnapshotFile> candidates,
        DateTimeOffset? asOf,
        SnapshotFile? selected
    )
    {
        var expected = candidates
            .Select(file => file.Backup)
            .Where(backup => backup.Time <= (asOf ?? world.Now + TimeSpan.FromHours(1)))
            .Where(backup => world.Disks.Lineage.Descends(asOf ?? world.Now, backup.Time))
            .MaxBy(backup => backup.Time);
        return selected?.Backup.Time == expected?.Time
            ? selected
            : throw new ViolationException(
                Invariant.RecoveryReachesPoint,
                $"The recovery uses {selected?.Backup.ToString() ?? "nothing"}, "
                    + $"instead of {expected?.ToString() ?? "nothing"}."
            );
    }
}
