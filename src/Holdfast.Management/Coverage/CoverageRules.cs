using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.History;
using Holdfast.Management.Compliance;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Finds each item's usable restore points and its gaps (ADR 101). Pure.</summary>
internal sealed class CoverageRules
{
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    private readonly CoverageInput _input;
    private readonly string _manifest;
    private readonly StorageLocator _locator;
    private readonly ClosingCommands _commands;
    private readonly List<(VaultJobFacts Job, SnapshotContent Declared)> _backups;
    private readonly ILookup<(string Vault, string? Host), VaultJobFacts> _walJobs;
    private readonly ILookup<string, VaultJobFacts> _failedChecks;
    private readonly List<Source> _sources;

    private CoverageRules(CoverageInput input)
    {
        _input = input;
        _manifest = SnapshotMatcher.ManifestPath(input.Topology.Cluster.Name, input.Topology.Cluster.Id);
        _locator = new(input.Topology);
        _backups = [.. input.Jobs.Where(job => job.IsBackup).Select(job => (job, job.Declared(input.Topology)))];
        _walJobs = input.Jobs.Where(job => job.IsWal).ToLookup(job => (job.Vault, job.Options.SnapshotHost()));
        _failedChecks = input.Jobs.Where(job => job.FailedCheck is not null).ToLookup(job => job.Vault);

        Dictionary<(string, string?), StoragePlace> places = [];
        _sources =
        [
            .. from series in input.Series
            join vault in input.Vaults on series.Vault equals vault.Location
            select new Source(series, vault, PlaceOf(vault, series.Content.Node)),
        ];
        _commands = new(
            [.. input.Vaults.Select(vault => (vault, PlaceOf(vault, null), IsUsable(vault)))],
            input.IsPrivileged
        );

        bool IsUsable(VaultState vault) => vault.Problem is null && FailedCheckOf(vault) is null;

        // Several nodes may each have their own vault under one path.
        StoragePlace PlaceOf(VaultState vault, string? writer)
        {
            var node =
                vault.ListedOn.Contains(writer) ? writer
                : vault.ListedOn.Count > 0 ? vault.ListedOn[0]
                : null;
            if (!places.TryGetValue((vault.Location, node), out var place))
                places[(vault.Location, node)] = place = _locator.OfVault(vault.Location, node);
            return place;
        }
    }

    public static CoverageReport Evaluate(CoverageInput input)
    {
        var rules = new CoverageRules(input);
        return new(
            [.. new ItemInventory(input.Topology, input.Jobs).List().Select(rules.Evaluate)],
            [
                .. from vault in input.Vaults
                where vault.Problem is not null
                select $"The content of vault {vault.Name} is unknown, so its snapshots do not count: {vault.Problem}",
                .. from vault in input.Vaults
                let check = rules.FailedCheckOf(vault)
                where check is not null
                select $"The snapshots of vault {vault.Name} do not count until you repair it and job {check.Name} passes. "
                    + $"Its last result: {check.FailedCheck!.Reason}",
            ]
        )
        {
            Notices = [.. SealingNotices.Of(input)],
        };
    }

    private CoverageItem Evaluate(DataItem item)
    {
        var sources = _sources.FindAll(source => SnapshotMatcher.Holds(source.Series.Content, item, _manifest));
        var jobs = JobsOf(item, sources);
        var data = item.Paths.Select(path => _locator.OfPath(path, item.Nodes is [var node] ? node : null)).ToList();

        List<CoverageCopy> copies = [];
        SnapshotProof? verification = null;
        foreach (var source in sources.Where(source => Objection(source, item) is null))
        {
            var usable = source.Series.Snapshots.Where(snapshot => Objection(source, snapshot) is null).ToList();
            if (usable.MaxBy(snapshot => snapshot.Time) is { } newest)
                copies.Add(CopyOf(source, newest, item, data));
            verification = usable.Select(snapshot => snapshot.Proof).Append(verification).MaxBy(proof => proof?.At);
        }

        var policies = jobs.Select(job => job.Policy).OfType<string>().Distinct().ToList();
        var rpo = _input.Policies.Where(policy => policies.Contains(policy.Name)).Min(policy => policy.Rpo);
        var result = new CoverageItem(item.Kind, item.Name)
        {
            Gaps = [],
            Node = item.Node,
            Role = item.Role,
            Policies = policies,
            Jobs = [.. jobs.Select(job => job.Name)],
            RpoSeconds = rpo?.TotalSeconds,
            LastVerification = verification,
            Copies = [.. copies.OrderByDescending(copy => copy.Time).DistinctBy(copy => copy.Vault)],
        };
        var acceptance = _input.Acceptances.FirstOrDefault(known => known.Item == item.Id);
        var working = jobs.FindAll(job => !_failedChecks.Contains(job.Vault) && !CopiesLive(job, item, sources));
        return result with
        {
            Gaps =
            [
                .. from gap in GapsOf(result, item, sources, rpo)
                let remedy = _commands.For(gap.Kind, item, data, working)
                select new CoverageGap(
                    gap.Kind,
                    gap.Reason,
                    remedy.Command,
                    acceptance?.Gaps.Contains(gap.Kind) == true ? acceptance.Details : null,
                    remedy.Job,
                    remedy.Vault,
                    remedy.NeedsRoot
                ),
            ],
        };
    }

    private IEnumerable<(string Kind, string Reason)> GapsOf(
        CoverageItem result,
        DataItem item,
        List<Source> sources,
        TimeSpan? rpo
    )
    {
        if (result.RestorePoint is not { } newest)
        {
            yield return (CoverageGap.NoRestorePoint, WhyNoRestorePoint(item, sources));
            yield break;
        }

        var backups =
            from source in sources
            from snapshot in source.Series.Snapshots
            where Objection(source, snapshot) is null
            select (source.Series.Content, snapshot);
        if (item.Kind == ItemKinds.Machine && MissingVolumeGap.Find(backups) is { } missing)
            yield return (CoverageGap.VolumeMissing, missing);
        if (_input.Now - newest > rpo)
            yield return (
                CoverageGap.RpoMissed,
                $"The newest usable restore point is {Words.Span(_input.Now - newest)} old; the RPO is {Words.Span(rpo.Value)}."
            );
        if (result.OffNode != true)
            yield return (
                CoverageGap.NoOffNodeCopy,
                result.Copies.FirstOrDefault(copy => copy.OffNode is null) is { } unknown
                    ? $"No copy is known to be off the data's node: it is unknown where vault {unknown.Vault} is stored."
                    : $"Every copy is on the same node or disk as the data (vault {string.Join(", ", result.Copies.Select(copy => copy.Vault))})."
            );
    }

    private string WhyNoRestorePoint(DataItem item, List<Source> sources)
    {
        var all = sources.SelectMany(source => source.Series.Snapshots, (source, snapshot) => (source, snapshot));
        if (all.OrderByDescending(one => one.snapshot.Time).FirstOrDefault() is not ({ } source, { } newest))
            return _input.Vaults.Any(vault => vault.Problem is not null)
                ? "It has no backup in the vaults that could be listed."
                : "It has no backup.";
        return $"It has no usable restore point. Its newest snapshot, {newest.Id[..Math.Min(8, newest.Id.Length)]} in vault "
            + $"{source.Vault.Name}, {Objection(source, newest) ?? Objection(source, item)}.";
    }

    /// <summary>Why no snapshot of a series is usable.</summary>
    private string? Objection(Source source, DataItem item) =>
        source.Series.Content.Facts switch
        {
            _ when source.Vault.Problem is not null => "cannot be confirmed, because the vault could not be listed",
            _ when FailedCheckOf(source.Vault) is { } check => $"is in a vault that job {check.Name} found damaged",
            { SafetyCopy: true } => "is a safety copy",
            { Repaired: true } => "lost data and was repaired",
            { Incomplete: true } => "is incomplete",
            _ => SnapshotMatcher.ContentProblem(source.Series.Content, item)
                ?? SnapshotMatcher.ConsistencyProblem(source.Series.Content, item),
        };

    // New snapshots are affected too, because they refer to the lost data until the index is repaired.
    private VaultJobFacts? FailedCheckOf(VaultState vault) =>
        _failedChecks[VaultState.Normalize(vault.Location)].FirstOrDefault();

    private string? Objection(Source source, SeriesSnapshot snapshot) =>
        snapshot.IsInTrash ? "is in the trash"
        : snapshot.Time > _input.Now + ClockSkew ? "is dated in the future"
        : IsForeign(source.Series.Content.Facts.Cluster, snapshot.Time) ? "belongs to another cluster"
        : null;

    private bool IsForeign(string? cluster, DateTimeOffset time) =>
        cluster is not null
        && cluster != _input.Topology.Cluster.Id
        && !(_input.Predecessors.TryGetValue(cluster, out var restored) && time <= restored);

    private CoverageCopy CopyOf(Source source, SeriesSnapshot snapshot, DataItem item, List<StoragePlace> data)
    {
        var (content, place) = (source.Series.Content, source.Place);
        // WAL extends only a base backup in the same vault. A run without new WAL saves no snapshot, but counts.
        var wal = content.Facts.DatabaseBackup is null
            ? []
            : _walJobs[(VaultState.Normalize(source.Vault.Location), content.Host)];
        var time = wal.Select(job => job.WalSaved)
            .Where(saved => saved <= _input.Now + ClockSkew)
            .Append(snapshot.Time)
            .Max()!
            .Value;
        var offNode = place.IsOffNode(item.Nodes, data);
        return new(
            source.Vault.Name,
            snapshot.Id,
            time,
            SnapshotMatcher.ConsistencyOf(content, item),
            source.Vault.Listed,
            offNode,
            place.IsOffStorage(data),
            OffSite: offNode == false ? false : null,
            place.Immutable
        );
    }

    /// <summary>The jobs that name the item's data, and those whose snapshots turned out to hold it.</summary>
    private List<VaultJobFacts> JobsOf(DataItem item, List<Source> sources)
    {
        var hosts = sources.Select(source => source.Series.Content.Host).ToHashSet();
        return
        [
            .. from backup in _backups
            where
                SnapshotMatcher.Holds(backup.Declared, item, _manifest)
                || (
                    backup.Declared.Paths.Count == 0
                    && backup.Declared.Host == backup.Job.Name
                    && hosts.Contains(backup.Job.Name)
                )
            select backup.Job,
        ];
    }

    /// <summary>Whether a job's last snapshot was too inconsistent for the item, so that its next would be too.</summary>
    private static bool CopiesLive(VaultJobFacts job, DataItem item, List<Source> sources) =>
        sources
            .Where(source => source.Series.Content.Host == job.Options.SnapshotHost())
            .MaxBy(source => source.Series.Snapshots.Max(snapshot => snapshot.Time))
            ?.Series.Content
            is { Facts.Consistency: not SnapshotRow.UnknownConsistency } last
        && SnapshotMatcher.ContentProblem(last, item) is null
        && SnapshotMatcher.ConsistencyProblem(last, item) is not null;

    private sealed record Source(SnapshotSeries Series, VaultState Vault, StoragePlace Place);
}
