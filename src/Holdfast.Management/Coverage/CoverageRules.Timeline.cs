using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Points;

namespace Holdfast.Management.Coverage;

// Judges every restore point of one item by the rules that decide its verdict (ADR 186).
internal sealed partial class CoverageRules
{
    /// <summary>The number of restore points after which a page ends, in all vaults together.</summary>
    public const int PointsPerPage = 400;

    /// <summary>Finds an item by its ID in the report, or by its key in a policy.</summary>
    /// <returns>Null if there is none. A fleet machine has no data here.</returns>
    public static (CoverageItem? Coverage, DataItem? Data)? Find(CoverageInput input, CoverageReport report, string id)
    {
        var inventory = new ItemInventory(input.Topology, input.Jobs).List();
        if (report.Items.FirstOrDefault(item => item.Id == id) is { } listed)
            return (listed, inventory.FirstOrDefault(item => item.Id == id));
        if (input.PolicyItems.FirstOrDefault(one => one.Item.Key == id).Item is not { } thing)
            return null;

        // Its backups may also protect other items, such as a database inside a directory.
        var own = thing.Class.DataOf(thing, input.Topology);
        var same =
            from coverage in report.Items
            where coverage.PolicyItems.Contains(id)
            join data in inventory on coverage.Id equals data.Id
            where data.Paths.Select(path => path.Path).SequenceEqual(own.Paths.Select(path => path.Path))
            orderby data.NeedsConsistency != own.NeedsConsistency
            select ((CoverageItem?)coverage, (DataItem?)data);
        return same.FirstOrDefault((null, own));
    }

    /// <param name="logs">The times of the log snapshots of each of the item's databases, by vault location.</param>
    /// <param name="before">Leaves out the points from this time on; null for none.</param>
    public static ItemDetail Describe(
        CoverageInput input,
        string id,
        (CoverageItem? Coverage, DataItem? Data) item,
        IReadOnlyDictionary<string, ILookup<string, DateTimeOffset>> logs,
        DateTimeOffset? before = null
    )
    {
        id = item.Coverage?.Id ?? id;
        var detail = new ItemDetail(id, DisplayNames.OfItem(id), item.Coverage, [], [], null);
        if (item.Data is null)
            return detail;
        var rules = new CoverageRules(input with { Vaults = [.. input.Vaults.Select(vault => vault.At(input.Now))] });
        return Page(rules.WithTimeline(detail, item.Data, logs), before);
    }

    // A page ends at a time, so that the copies of one point are on the same page.
    private static ItemDetail Page(ItemDetail detail, DateTimeOffset? before)
    {
        var times = detail
            .Lanes.SelectMany(lane => lane.Points, (_, point) => point.Time)
            .Where(time => before is null || time < before)
            .OrderDescending()
            .ToList();
        var oldest = times.Count > PointsPerPage ? times[PointsPerPage - 1] : DateTimeOffset.MinValue;
        return detail with
        {
            Lanes = [.. detail.Lanes.Select(lane => lane with { Points = [.. lane.Points.Where(IsShown)] })],
            Older = times is [.., var first] && first < oldest ? oldest : null,
        };

        bool IsShown(TimelinePoint point) => point.Time >= oldest && (before is null || point.Time < before);
    }

    private ItemDetail WithTimeline(
        ItemDetail detail,
        DataItem item,
        IReadOnlyDictionary<string, ILookup<string, DateTimeOffset>> logs
    )
    {
        var sources = SourcesOf(item);
        var jobs = JobsOf(item, sources);
        var hosts = HostsOf(jobs, sources);
        var suspicions = OpenSuspicions(sources, jobs)
            .Select(open => (open.Source.Series.Content.Host, open.Suspicion));
        var changes = suspicions.ToLookup(open => open.Host, open => open.Suspicion.Since);
        var expected = jobs.Concat(_rpos.PolicyCopiesOf(jobs)).Select(job => job.Vault).ToHashSet();
        var lanes =
            from vault in _input.Vaults
            let own = sources.FindAll(source => ReferenceEquals(source.Vault, vault))
            let points = PointsOf(item, own, changes).Concat(MissingIn(vault, hosts)).ToList()
            let location = VaultState.Normalize(vault.Location)
            where points.Count > 0 || expected.Contains(location)
            orderby jobs.Exists(job => job.Vault == location) descending, vault.Name
            select new TimelineLane(
                vault.Name,
                [.. points.OrderByDescending(point => point.Time)],
                [.. LogsOf(item, vault, own, logs)],
                vault.Problem ?? DamageOf(vault).FirstOrDefault().Finding
            );
        var keys = sources.SelectMany(source => ForkKeysOf(source.Series.Content));
        if (item is { Kind: ItemKinds.VirtualMachine, Role: { } vm })
            keys = keys.Concat(_eligibility.Forks.KeysOfVm(vm));
        return detail with
        {
            Lanes = [.. lanes],
            Forks = [.. _eligibility.Forks.Of(keys).Select(fork => new TimelineFork(fork.Point, fork.At)).Distinct()],
        };
    }

    /// <param name="sources">Those of one vault.</param>
    /// <param name="changes">When each suspect change began, by host.</param>
    private IEnumerable<TimelinePoint> PointsOf(
        DataItem item,
        List<Source> sources,
        ILookup<string, DateTimeOffset> changes
    )
    {
        var histories =
            from source in sources
            let usable = source.Usable.ToHashSet()
            let problem = WhyUnusable(source, item)
            from snapshot in source.Series.Snapshots
            where (Check(source.Series.Content, snapshot) & (Objection.InTrash | Objection.OtherCluster)) == 0
            orderby snapshot.Time descending
            group (Source: source, Snapshot: snapshot, IsUsable: usable.Contains(snapshot), Problem: problem) by source
                .Series
                .Content
                .Host;
        foreach (var history in histories.Select(history => history.ToList()))
        {
            foreach (var (index, (source, snapshot, isUsable, problem)) in history.Index())
            {
                var (content, isBase) = (source.Series.Content, source.Series.Content.Facts.DatabaseBackup is not null);
                var (state, reason) = StateOf(source, snapshot, isUsable, problem);
                if (state == PointState.Sound && content.Facts.Suspicion is { } suspicion)
                {
                    if (changes[content.Host].Contains(suspicion.Since))
                        (state, reason) = (PointState.Suspect, $"is suspect: {suspicion}");
                }

                var testers = _testJobs[(VaultState.Normalize(source.Vault.Location), content.Host)];
                yield return new(snapshot.Id, snapshot.Time, state, reason is null ? null : $"It {reason}.")
                {
                    Consistency = SnapshotMatcher.ConsistencyOf(content, item),
                    Database = isBase ? content.Host : null,
                    Previous = isBase || index + 1 == history.Count ? null : history[index + 1].Snapshot.Id,
                    PrecedesSuspectChange = changes[content.Host].Any(since => IsAt(snapshot, since)),
                    Verification = snapshot.Proof,
                    VerificationJob = index == 0 ? testers.FirstOrDefault(job => job.IsEnabled)?.Name : null,
                };
            }
        }
    }

    /// <param name="problem">Why no snapshot of its series is usable.</param>
    private (PointState, string?) StateOf(Source source, SeriesSnapshot snapshot, bool isUsable, string? problem)
    {
        if (source.Vault.Problem is not null)
            return (PointState.Unconfirmed, problem);
        if (DamageOf(source.Vault).Any())
            return (PointState.Damaged, problem);
        if (snapshot.Proof?.State == "failed" || source.Vault.FailedTests?.ContainsKey(snapshot.Id) == true)
            return (PointState.Damaged, "failed a test restore");
        if (isUsable)
            return (problem is null ? PointState.Sound : PointState.Ineligible, problem);

        // Without an objection, it is only the VM that has gone back.
        var state = Check(source.Series.Content, snapshot) switch
        {
            var all when all.HasFlag(Objection.InFuture) || all.HasFlag(Objection.SafetyCopy) => PointState.Ineligible,
            Objection.LacksData => source.Series.Content.Facts.Repaired ? PointState.Damaged : PointState.Incomplete,
            _ => PointState.Abandoned,
        };
        return (state, WhyUnusable(source.Series, snapshot) ?? Abandoned);
    }

    private static IEnumerable<TimelinePoint> MissingIn(VaultState vault, List<string> hosts) =>
        from point in vault.Expected?.Points ?? []
        where point.IsMissing && hosts.Contains(point.Traits.Host)
        select new TimelinePoint(point.Id, point.Time, PointState.Missing, "It was removed outside Holdfast.");

    /// <summary>
    /// The log after the newest base backup reaches as far as the verdict says. That after an earlier one reaches its
    /// last snapshot before the next base backup.
    /// </summary>
    private IEnumerable<LogPeriod> LogsOf(
        DataItem item,
        VaultState vault,
        List<Source> sources,
        IReadOnlyDictionary<string, ILookup<string, DateTimeOffset>> logs
    )
    {
        var databases =
            from source in sources
            where source.Series.Content.Facts.DatabaseBackup is not null && WhyUnusable(source, item) is null
            from snapshot in source.Usable
            orderby snapshot.Time descending
            group (Source: source, Snapshot: snapshot) by source.Series.Content.Host;
        foreach (var bases in databases)
        {
            var saved = logs.GetValueOrDefault(bases.Key)?[vault.Location].Order().ToList() ?? [];
            DateTimeOffset? next = null;
            foreach (var (source, snapshot) in bases)
            {
                var until = next is null ? TimeOf(source, snapshot) : saved.FindLast(time => time <= next);
                if (ForkAfter(source, snapshot)?.Point is { } end && end < until)
                    until = end;
                if (until > snapshot.Time)
                    yield return new(snapshot.Time, until, null);
                next = snapshot.Time;
            }

            var log = vault.Expected?.Logs.FirstOrDefault(one => one.Host == bases.Key);
            if (log?.Gap is { } gap)
                yield return new(gap.RestorableUntil, _input.Now, gap.Reason);
            if (log?.Loss is { } loss)
                yield return new(loss.Base, loss.Until, "Some of this log was removed outside Holdfast.");
        }
    }
}
