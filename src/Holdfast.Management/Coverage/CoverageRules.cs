using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Points;

namespace Holdfast.Management.Coverage;

/// <summary>Finds each item's usable restore points and its gaps (ADR 101 and 147). Pure.</summary>
internal sealed partial class CoverageRules
{
    private const string Abandoned = "is later than the point to which a recovery went back";

    private readonly CoverageInput _input;
    private readonly Eligibility _eligibility;
    private readonly StorageLocator _locator;
    private readonly ClosingCommands _commands;
    private readonly ContentIndex<(VaultJobFacts Job, SnapshotContent Declared)> _backups;
    private readonly ILookup<(string Vault, string? Host), VaultJobFacts> _walJobs;
    private readonly ILookup<(string Vault, string? Host), VaultJobFacts> _testJobs;
    private readonly ILookup<string, VaultJobFacts> _checkJobs;
    private readonly ILookup<string, (string Finder, string Finding)> _damage;
    private readonly ILookup<(string? Policy, string? Item), VaultJobFacts> _policyJobs;
    private readonly ILookup<(string? Policy, string? Item), string> _itemKeys;
    private readonly VaultRpos _rpos;
    private readonly LossGaps _losses;
    private readonly HashSet<string> _acceptedLosses = [];
    private readonly HashSet<string?> _aliases;
    private readonly ContentIndex<Source> _sources;

    private CoverageRules(CoverageInput input)
    {
        _input = input;
        _eligibility = new(input.Now)
        {
            AllowedSkew = Eligibility.VerdictSkew,
            Cluster = input.Topology.Cluster.Id,
            Predecessors = input.Predecessors,
            Forks = input.Topology.Cluster.Forks.ToHistory(),
        };
        _locator = new(input.Topology);
        var backups = input.Jobs.Where(job => job.IsBackup).ToList();
        _backups = new([.. backups.Select(job => (job, job.Declared(input.Topology)))], backup => backup.Declared);
        _policyJobs = backups.ToLookup(job => (job.Policy, job.Thing));
        _itemKeys = input.PolicyItems.ToLookup(
            one => ((string?)one.Policy.Name, (string?)one.Item.JobKey),
            one => one.Item.Key
        );
        _walJobs = input.Jobs.Where(job => job.LogOf is not null).ToLookup(job => (job.Vault, job.LogOf));
        _testJobs = input
            .Jobs.Where(job => job.Options is ProofJob { Snapshot: null })
            .ToLookup(job => (job.Vault, ((ProofJob)job.Options).Host));
        (_rpos, _losses) = (new(input), new(input));
        _aliases = [.. input.Jobs.Select(job => job.Alias)];
        _checkJobs = input.Jobs.Where(job => job.Options is CheckJob).ToLookup(job => job.Vault);

        // A full or read-only vault cannot record its damage, so the jobs' results count too.
        _damage = input
            .Jobs.Where(job => job.FailedCheck is not null && !IsSuperseded(job))
            .Select(job => (job.Vault, Damage: ($"job {job.Name}", job.FailedCheck!.Reason)))
            .Concat(
                from vault in input.Vaults
                where vault.Damage is not null
                select (Vault: VaultState.Normalize(vault.Location), Damage: ("a check", vault.Damage!.Summary))
            )
            .ToLookup(found => found.Vault, found => found.Damage);

        Dictionary<(string, string?), StoragePlace> places = [];
        var sources =
            from series in input.Series
            join vault in input.Vaults on series.Vault equals vault.Location
            let usable = series.Snapshots.Where(one => Check(series.Content, one) == Objection.None)
            select new Source(
                series,
                vault,
                PlaceOf(vault, series.Content.Node),
                [.. usable.OrderByDescending(one => one.Time)]
            );
        _sources = new([.. sources], source => source.Series.Content);
        _commands = new(
            [.. input.Vaults.Select(vault => (vault, PlaceOf(vault, null), IsUsable(vault)))],
            input.IsPrivileged
        );

        // The job of a suspended policy cannot withdraw its finding, so a later check does.
        bool IsSuperseded(VaultJobFacts job) =>
            !job.IsEnabled
            && _checkJobs[job.Vault]
                .Any(other =>
                    other.Info?.Last is { State: JobState.Completed } last && last.Started > job.FailedCheck!.Ended
                );

        bool IsUsable(VaultState vault) => vault.Problem is null && !DamageOf(vault).Any();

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

    public static CoverageResult Evaluate(CoverageInput input)
    {
        input = input with { Vaults = [.. input.Vaults.Select(vault => vault.At(input.Now))] };
        var rules = new CoverageRules(input);
        var items = new ItemInventory(input.Topology, input.Jobs).List().Select(rules.Evaluate).ToList();
        var report = new CoverageReport(
            items,
            [
                .. from vault in input.Vaults
                where vault.Problem is not null
                select $"The content of vault {vault.Name} is unknown, so its snapshots do not count: {vault.Problem}",
                .. from vault in input.Vaults
                where vault is { Problem: null, SlowSince: not null }
                select CopyRules.SlowWarning($"Vault {vault.Name}", vault.SlowSince!.Value),
                .. from vault in input.Vaults
                where vault.ComparisonProblem is not null
                select $"Vault {vault.Name} could not be checked for missing restore points: {vault.ComparisonProblem}",
                .. from vault in input.Vaults
                from damage in rules.DamageOf(vault).Take(1)
                select $"The snapshots of vault {vault.Name} do not count until you repair it and {damage.Finder} "
                    + $"passes. Its last result: {damage.Finding}",
            ]
        )
        {
            DamagedVaults = (
                from vault in input.Vaults.DistinctBy(vault => vault.Name)
                from damage in rules.DamageOf(vault).Take(1)
                select (vault.Name, damage.Finding)
            ).ToDictionary(),
            Notices =
            [
                .. SealingNotices.Of(input),
                .. ChangedFileNotices.Of(items, input.Series),
                .. rules._losses.DescribeReplayRisks(),
                .. from vault in input.Vaults
                where !rules._checkJobs[VaultState.Normalize(vault.Location)].Any(job => job.IsEnabled)
                where items.Exists(item => item.Copies.Any(copy => copy.Vault == vault.Name))
                select $"No job checks vault {vault.Name}, so damage to its snapshots would go undetected. "
                    + "Name it in a policy, or add a check job.",
            ],
        };
        return new(report, input.PolicyItems.SelectMany(one => rules.CopiesOf(one.Policy, one.Item)).ToDictionary())
        {
            DueBackups = [.. rules._losses.FindDueBackups()],
            AcceptedLosses = rules._acceptedLosses,
        };
    }

    /// <summary>Judges an item of a policy by the same rules, in each vault that the policy names.</summary>
    private IEnumerable<((string, string, string), PolicyCopy)> CopiesOf(Policy policy, ProtectedThing thing)
    {
        var item = thing.Class.DataOf(thing, _input.Topology);
        var all = SourcesOf(item);
        var jobs = _policyJobs[(policy.Name, thing.JobKey)].ToList();
        foreach (var name in policy.AllVaults)
        {
            if (_input.Vaults.FirstOrDefault(vault => vault.HasName(name)) is not { } vault)
                continue;
            var sources = all.FindAll(source => ReferenceEquals(source.Vault, vault));
            var point = sources
                .Where(source => WhyUnusable(source, item) is null)
                .Max(source => source.Usable is [var newest, ..] ? TimeOf(source, newest) : (DateTimeOffset?)null);
            var rpo = _rpos.Of([policy], vault, point ?? _input.Now, jobs) ?? ImpliedRpo.Unscheduled;
            var writers = policy.CopyTo(name) is null ? jobs : [.. _rpos.PolicyCopiesOf(jobs).Distinct()];
            yield return (
                (policy.Name, thing.Key, name),
                new(vault.Problem is null, point, rpo)
                {
                    Problem = point is null && sources.Count > 0 ? WhyNewestIsUnusable(item, sources) : null,
                    IsBypassed =
                        writers.Count > 0 && !writers.Exists(job => job.Vault == VaultState.Normalize(vault.Location)),
                    ListedRuns = vault.ListedRuns,
                }
            );
        }
    }

    private List<Source> SourcesOf(DataItem item) =>
        [
            .. from source in _sources.Near(item)
            where item.Class.Holds(source.Series.Content, item)
            select item is { Kind: ItemKinds.VirtualMachine, Role: { } vm } ? OnBranchOf(vm, source) : source,
        ];

    /// <summary>A VM can go back without the other data in its snapshots.</summary>
    private Source OnBranchOf(string vm, Source source)
    {
        var keys = _eligibility.Forks.KeysOfVm(vm).Concat(ForkKeysOf(source.Series.Content)).ToList();
        return source with { Usable = source.Usable.FindAll(one => !_eligibility.Forks.Abandons(keys, one.Time)) };
    }

    private CoverageItem Evaluate(DataItem item)
    {
        var sources = SourcesOf(item);
        var jobs = JobsOf(item, sources);
        var data = item.Paths.Select(path => _locator.OfPath(path, item.Nodes is [var node] ? node : null)).ToList();

        List<(VaultState Vault, CoverageCopy Copy)> copies = [];
        List<(VaultState Vault, TestRestore Test)> tests = [];
        foreach (var source in sources.Where(source => WhyUnusable(source, item) is null))
        {
            var usable = source.Usable;
            if (usable is [var newest, ..] && !_aliases.Contains(VaultState.Normalize(source.Vault.Location)))
                copies.Add((source.Vault, CopyOf(source, newest, item, data)));
            var location = VaultState.Normalize(source.Vault.Location);
            var testers = _testJobs[(location, source.Series.Content.Host)].Concat(_testJobs[(location, null)]);
            if (TestRestore.Deciding(TestRestore.Of(source.Vault, source.Series.Content, usable, testers)) is { } test)
                tests.Add((source.Vault, test));
        }

        var policies = jobs.Select(job => job.Policy).OfType<string>().Distinct().ToList();
        var declared = _input.Policies.Where(policy => policies.Contains(policy.Name)).ToList();
        var result = new CoverageItem(item.Kind, item.Name)
        {
            Gaps = [],
            Node = item.Node,
            Role = item.Role,
            Policies = policies,
            PolicyItems = [.. jobs.SelectMany(job => _itemKeys[(job.Policy, job.Thing)]).Distinct()],
            Jobs = [.. jobs.Select(job => job.Name)],
            RpoSeconds = declared.Min(policy => policy.Rpo)?.TotalSeconds,
            LastVerification = tests.Select(one => one.Test.Result).MaxBy(proof => proof.At),
            Copies =
            [
                .. from one in copies.OrderByDescending(one => one.Copy.Time).DistinctBy(one => one.Copy.Vault)
                select CopyRules.WithRpo(one.Copy, _rpos.Of(declared, one.Vault, one.Copy.Time, jobs), _input.Now),
            ],
        };
        var acceptance = _input.Acceptances.FirstOrDefault(known => known.Item == item.Id);
        var working = jobs.FindAll(job => !_damage.Contains(job.Vault) && !CopiesLive(job, item, sources));
        working.AddRange(CopyJobsOf(result));
        working.AddRange(result.Copies.Any(copy => !copy.Stale) ? _rpos.PolicyCopiesOf(jobs) : []);
        var hosts = HostsOf(jobs, sources);
        if (_losses.WasAccepted(hosts))
            _acceptedLosses.Add(item.Id);
        var gaps = GapsOf(result, item, sources)
            .Select(gap =>
                gap.Kind == CoverageGap.RpoMissed && FailedLogJobOf(jobs) is { } log
                    ? (gap.Kind, Reason: $"{gap.Reason} {DescribeFailure(log)}", Remedy: ClosingCommands.SaveLog(log))
                    : (gap.Kind, gap.Reason, Remedy: _commands.For(gap.Kind, item, data, working))
            )
            .Concat(result.Copies.Count == 0 ? [] : FailedChecks(sources).Take(1))
            .Concat(result.Copies.Count == 0 ? [] : FailedTests(tests).Take(1))
            .Concat(SuspectChanges(sources, jobs).Take(1))
            .Concat(Dropouts(sources, jobs).Take(1))
            .Concat(_losses.Of(hosts).UnionBy(RecoveryGaps(sources, jobs).Concat(UnusableLogs(jobs)), gap => gap.Kind));
        return result with
        {
            Gaps =
            [
                .. from gap in gaps
                let remedy = gap.Remedy
                select new CoverageGap(
                    gap.Kind,
                    gap.Reason,
                    remedy.Command,
                    acceptance?.Gaps.Contains(gap.Kind) == true ? acceptance.Details : null,
                    remedy.Job,
                    remedy.Vault,
                    remedy.NeedsRoot
                )
                {
                    Suspect = remedy.Suspect,
                    MissingIn = remedy.MissingIn,
                    IsLogJob = remedy.IsLogJob,
                },
            ],
        };
    }

    private static List<string> HostsOf(List<VaultJobFacts> jobs, List<Source> sources) =>
        [.. jobs.Select(job => job.Options.SnapshotHost()!).Union(sources.Select(one => one.Series.Content.Host))];

    /// <summary>The jobs that would copy a recent restore point of the item to another vault.</summary>
    private IEnumerable<VaultJobFacts> CopyJobsOf(CoverageItem item) =>
        from copy in item.Copies
        where !copy.Stale && item.OffNode != true
        join vault in _input.Vaults on copy.Vault equals vault.Name
        from job in _rpos.DeclaredCopies
        where
            job.Options is CopyJob { Snapshots.Count: 0 } options
            && VaultState.Normalize(options.Source.Location) == VaultState.Normalize(vault.Location)
        select job;

    private IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> FailedChecks(
        List<Source> sources
    ) =>
        from source in sources
        from damage in DamageOf(source.Vault)
        select (
            CoverageGap.CheckFailed,
            $"Its snapshots in vault {source.Vault.Name} do not count, because {damage.Finder} found damage there.",
            ClosingCommands.Check(source.Vault, _checkJobs[VaultState.Normalize(source.Vault.Location)])
        );

    private static IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> FailedTests(
        List<(VaultState Vault, TestRestore Test)> tests
    ) =>
        from one in tests
        group one.Test by one.Vault.Name into vault
        let test = TestRestore.Deciding(vault)!
        where test.HasFailed
        select (
            CoverageGap.VerificationFailed,
            $"Its test restore from vault {vault.Key} failed at {Words.Time(test.Result.At)}. "
                + "Fix the cause, back up, and verify again."
                + (
                    test is { Job: null, IsManual: false } ? " To verify, select Test on the newest restore point." : ""
                ),
            ClosingCommands.Verify(vault.Key, test)
        );

    private IEnumerable<(string Kind, string Reason)> GapsOf(CoverageItem result, DataItem item, List<Source> sources)
    {
        if (result.RestorePoint is null)
        {
            yield return (CoverageGap.NoRestorePoint, WhyNoRestorePoint(item, sources));
            yield break;
        }

        var backups =
            from source in sources
            from snapshot in source.Series.Snapshots
            where (Check(source.Series.Content, snapshot) & ~Objection.LacksData) == 0
            select (source.Series.Content, snapshot);
        if (item.Kind == ItemKinds.Machine && MissingVolumeGap.Find(backups) is { } missing)
            yield return (CoverageGap.VolumeMissing, missing);
        foreach (var gap in CopyRules.GapsOf(result, _input))
            yield return gap;
    }

    private string WhyNoRestorePoint(DataItem item, List<Source> sources) =>
        sources.Count > 0 ? $"None of its backups can be used. {WhyNewestIsUnusable(item, sources)}"
        : _input.Vaults.Any(vault => vault.Problem is not null) ? "It has no backup in the vaults that could be listed."
        : "It has no backup.";

    private string WhyNewestIsUnusable(DataItem item, List<Source> sources)
    {
        var (source, newest) = sources
            .SelectMany(source => source.Series.Snapshots, (source, snapshot) => (source, snapshot))
            .MaxBy(one => one.snapshot.Time);
        return $"Its newest snapshot, {newest.Id[..Math.Min(8, newest.Id.Length)]} in vault {source.Vault.Name}, "
            + $"{WhyUnusable(source.Series, newest) ?? WhyUnusable(source, item) ?? Abandoned}.";
    }

    /// <summary>Why no snapshot of a series is usable.</summary>
    private string? WhyUnusable(Source source, DataItem item) =>
        source.Vault.Problem is not null ? "cannot be confirmed, because the vault could not be listed"
        : DamageOf(source.Vault).FirstOrDefault().Finder is { } finder ? $"is in a vault that {finder} found damaged"
        : SnapshotMatcher.ContentProblem(source.Series.Content, item)
            ?? SnapshotMatcher.ConsistencyProblem(source.Series.Content, item);

    // Any snapshot may refer to the lost data, until a check shows that none does.
    private IEnumerable<(string Finder, string Finding)> DamageOf(VaultState vault) =>
        _damage[VaultState.Normalize(vault.Location)];

    private string? WhyUnusable(SnapshotSeries series, SeriesSnapshot snapshot) =>
        Check(series.Content, snapshot) switch
        {
            Objection.None => null,
            var all when all.HasFlag(Objection.InTrash) => "is in the trash",
            var all when all.HasFlag(Objection.InFuture) => "is dated in the future",
            var all when all.HasFlag(Objection.OtherCluster) => "belongs to another cluster",
            var all when all.HasFlag(Objection.SafetyCopy) => "is a safety copy",
            var all when all.HasFlag(Objection.Abandoned) => Abandoned,
            _ => series.Content.Facts.Repaired ? "lost data and was repaired" : "is incomplete",
        };

    private static IEnumerable<string> ForkKeysOf(SnapshotContent content) =>
        ForkHistory.KeysOf(content.Host, content.Facts.Volumes.Concat(content.Facts.FileSystems?.Keys ?? []));

    private Objection Check(SnapshotContent content, SeriesSnapshot snapshot) =>
        _eligibility.Check(
            snapshot.Time,
            content.Facts.Cluster,
            snapshot.IsInTrash,
            content.Facts.SafetyCopy,
            content.Facts.Incomplete || content.Facts.Repaired
        ) | _eligibility.CheckBranch(snapshot.Time, ForkKeysOf(content));

    /// <summary>The last recovery of a snapshot's data, if that came after the snapshot.</summary>
    private Fork? ForkAfter(Source source, SeriesSnapshot snapshot) =>
        _eligibility.Forks.Of(ForkKeysOf(source.Series.Content)).FirstOrDefault(fork => fork.At > snapshot.Time);

    /// <summary>A recovered database's log need not continue its base backup, so only a new one protects it.</summary>
    private IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> RecoveryGaps(
        List<Source> sources,
        List<VaultJobFacts> jobs
    ) =>
        from source in sources
            .Where(source => source is { Series.Content.Facts.DatabaseBackup: not null, Usable: [_, ..] })
            .OrderByDescending(source => source.Usable[0].Time)
            .Take(1)
        let fork = ForkAfter(source, source.Usable[0])
        where fork is not null
        from job in jobs.OrderByDescending(job => job.IsEnabled).Take(1)
        select (
            CoverageGap.LogGap,
            $"It was recovered at {Words.Time(fork.At)}. Later commits need a new base backup to be restorable.",
            ClosingCommands.Run(job)
        );

    /// <summary>
    /// WAL extends only a base backup in the same vault, up to a gap. A run without new WAL counts too.
    /// </summary>
    private DateTimeOffset TimeOf(Source source, SeriesSnapshot snapshot) =>
        source.Series.Content is { Facts.DatabaseBackup: not null, Host: var database }
            ? _walJobs[(VaultState.Normalize(source.Vault.Location), database)]
                .Select(job => job.WalSaved)
                .OfType<DateTimeOffset>()
                .Where(saved => !_eligibility.IsInFuture(saved))
                .Select(saved =>
                    _losses.GapIn(source.Vault, database)?.RestorableUntil is { } end && end < saved ? end : saved
                )
                .Select(saved => ForkAfter(source, snapshot)?.Point is { } end && end < saved ? end : saved)
                .Append(snapshot.Time)
                .Max()
            : snapshot.Time;

    private CoverageCopy CopyOf(Source source, SeriesSnapshot snapshot, DataItem item, List<StoragePlace> data)
    {
        var (content, place, time) = (source.Series.Content, source.Place, TimeOf(source, snapshot));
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
        )
        {
            UnconfirmedUntil = source.Vault.SlowSince + CopyRules.GracePeriod,
        };
    }

    /// <summary>The jobs that name the item's data, and those whose snapshots turned out to hold it.</summary>
    private List<VaultJobFacts> JobsOf(DataItem item, List<Source> sources)
    {
        var hosts = sources.Select(source => source.Series.Content.Host).ToHashSet();
        return
        [
            .. from backup in _backups.Near(item, hosts)
            where
                item.Class.Holds(backup.Declared, item)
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

    /// <param name="Usable">Its eligible snapshots, the newest first.</param>
    private sealed record Source(
        SnapshotSeries Series,
        VaultState Vault,
        StoragePlace Place,
        List<SeriesSnapshot> Usable
    );
}
