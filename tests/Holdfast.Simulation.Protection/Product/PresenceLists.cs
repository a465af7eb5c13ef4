using System.Collections.Immutable;
using Holdfast.Agent.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Model.Presence;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Stands for <c>PresenceStore</c> and the helper that it calls. A list follows its vault's name.</summary>
internal sealed class PresenceLists(Site site)
{
    private readonly Dictionary<string, ExpectedPoints> _lists = [];

    public ExpectedPoints? Of(MemoryVault vault) => IsWatched(vault) ? _lists.GetValueOrDefault(vault.Name) : null;

    public void Accept(MemoryVault vault) =>
        _lists[vault.Name] = _lists[vault.Name].AcceptUntil(site.World.Now, site.World.Now);

    public void Compare(MemoryVault vault)
    {
        if (!IsWatched(vault))
            return;
        var (view, now, before) = (site.Cluster.View, site.World.Now, Of(vault));
        var runs =
            from job in site.Cluster.Jobs
            where (job.IsLog || job.IsCopy) && job.Location == vault.Location
            from run in site.Cluster.RunsOf(job.Name)
            select (
                (JobOptions?)job.Options,
                ClusterState.RowOf(run) with
                {
                    Snapshot = run.Id,
                    Figures = run.Figures.ToImmutableSortedDictionary(),
                }
            );
        var known = site.Prunes.PresenceIn(view, vault.Location) with
        {
            LogsSaved = PresenceScope.LogsSavedBy(runs),
            Forgotten =
            [
                .. site
                    .Cluster.Jobs.Where(job => job.Location == vault.Location)
                    .SelectMany(job => site.Cluster.LedgerOf(job).Forgotten),
            ],
        };
        var context = RetentionScope.ContextOf(Cluster.Planning.ClusterView.Empty, vault.Location, job: null, now) with
        {
            Cluster = World.ClusterId,
        };
        var snapshots = vault.Files.ConvertAll(file =>
            file.Snapshot.IsDamaged ? file.Snapshot with { IsDamaged = false } : file.Snapshot
        );
        var after = new PresenceCheck(known, context, now, TimeZoneInfo.Utc).Compare(before, vault.Id, snapshots);
        site.CopyChecks.CheckComparison(vault, before?.VaultId == vault.Id ? before : null, after);
        site.Counts.Missing += after.Points.Count(point => point.IsMissing && point.Since == now);
        vault.HasUncomparedLoss = false;
        _lists[vault.Name] = after;
    }

    private bool IsWatched(MemoryVault vault) => !site.World.RunsRelease && site.World.Registered[vault.Name] == vault;
}
