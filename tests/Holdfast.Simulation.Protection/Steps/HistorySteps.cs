using Holdfast.Management.Histories;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Checks;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Product;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Steps;

/// <summary>What an administrator does to snapshots.</summary>
internal static class HistorySteps
{
    public static IReadOnlyList<StepKind> All { get; } =
    [
        new("adopt-history", 10, Adopt),
        new("expire-history", 3, Expire),
        new("back-up-by-hand", 4, BackUp),
        new("forget-by-hand", 3, Forget),
        new("accept-loss", 2, (site, random) => AcceptLoss(site, random.PickVault(site))),
        new("accept-change", 2, (site, random) => AcceptChange(site, random.PickVault(site))),
    ];

    public static PlannedStep? AcceptLoss(Site site, MemoryVault vault) =>
        site.Presence.Of(vault) is { } list
        && (list.Points.Any(point => point.IsMissing) || list.Logs.Any(log => log.Loss is not null))
            ? new($"accept the loss in vault {vault.Name}", () => site.Presence.Accept(vault))
            : null;

    private static PlannedStep? AcceptChange(Site site, MemoryVault vault)
    {
        var newest = vault
            .Files.Where(file => file is { IsLive: true, Backup.IsOfOtherCluster: false })
            .GroupBy(file => file.Snapshot.Hostname, (_, same) => same.Last())
            .FirstOrDefault(file => file.Snapshot.Facts.Suspicion is not null && file.Backup.Time <= site.World.Now);
        return newest is null || site.World.RunsRelease
            ? null
            : new($"accept the change of {newest.Backup.Source} in vault {vault.Name}", () =>
            {
                newest.Backup.Source.IsAccepted = true;
                site.Writer.SaveAcceptance(vault, newest);
            });
    }

    private static PlannedStep? Adopt(Site site, Random random)
    {
        if (site.World.RunsRelease)
            return null;
        var vault = random.PickVault(site);
        var histories = site.Unmanaged(vault).ToDictionary(history => history.Id);
        var listed = site.Service.ListUnmanaged(vault);
        return random.Pick(
            from policy in site.Record.Policies
            where policy.AllVaults.Contains(vault.Name)
            let matcher = new AdoptionMatcher(
                site.Service.Compile(site.Service.Require(policy.Name)),
                [site.World.Node]
            )
            from history in listed
            let points = histories[history.Id].Points.Select(point => point.Id).ToHashSet()
            let backups = vault.Files.Select(file => file.Backup).Where(backup => points.Contains(backup.Id)).ToList()
            let isManual = backups[0].Policy is null && policy.Sources.Contains(backups[0].Source)
            let item = isManual ? matcher.Require(history, null) : matcher.Propose(history)
            where item is not null
            select new PlannedStep(
                $"let policy {policy.Name} adopt {backups.Count} in vault {vault.Name}, up to {backups[^1]}",
                () =>
                {
                    var custody = site.Record.Find(policy.Id, site.World.SourceIn(item.Key)!, vault.Name)!;
                    if (backups.Find(backup => backup.Source != custody.Source) is { } other)
                        throw new ViolationException(Invariant.KeptStays, $"{item.Key} was proposed to adopt {other}.");
                    site.Record.Adopt(custody, backups);
                    site.Change(() => site.Service.Adopt(policy.Name, item, history));
                }
            )
        );
    }

    private static PlannedStep? Expire(Site site, Random random)
    {
        var vault = random.PickVault(site);
        if (site.World.RunsRelease || random.Pick(site.Service.ListUnmanaged(vault)) is not { } history)
            return null;
        return new($"expire {history.Snapshots} unmanaged snapshots of {history.Host} in vault {vault.Name}", () =>
        {
            try
            {
                var plan = site
                    .Prunes.Open(site.Cluster.View, vault)
                    .PlanExpiry(history.Id, history.Newest, TimeSpan.FromDays(7));
                var forgotten = plan.Forget.Select(snapshot => snapshot.Id).ToHashSet();
                if (forgotten.Count > history.Snapshots)
                    throw new ViolationException(
                        Invariant.PreviewCounts,
                        $"The expiry removes {forgotten.Count} snapshots."
                    );
                site.RetentionChecks.CheckExpiry(vault, forgotten);
                var files = vault.Files.FindAll(file => forgotten.Contains(file.Backup.Id));
                vault.UnlistedLosses.AddRange(files);
                JobRunner.Forget(vault, forgotten, [], plan.DeleteAfter);
            }
            catch (HoldfastException refused) when (refused.Code == "history.needed")
            {
                // A log stays while its database has a base backup.
            }
        });
    }

    private static PlannedStep BackUp(Site site, Random random)
    {
        var vault = random.PickVault(site);
        var source = random.Pick(site.World.Sources.Where(one => one.Kind != SourceKind.Disks))!;
        var host = source.IsDatabase ? source.Name : site.World.Node;
        return new($"back up {source} to vault {vault.Name} by hand", () =>
            site.Writer.Save(vault, site.Writer.Read(source, site.World.Now), host, job: null)
        );
    }

    private static PlannedStep? Forget(Site site, Random random)
    {
        var vault = random.PickVault(site);
        if (random.Pick(vault.Files)?.Backup.Source is not { } source)
            return null;
        var since = site.World.Now.AddDays(random.OneIn(3) ? -365 : -random.Next(1, 10));
        return new($"forget by hand what vault {vault.Name} has of {source} since {Calendar.Describe(since)}", () =>
            vault.Lose(file => file.Backup.Source == source && file.Backup.Time > since)
        );
    }
}
