using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Compliance;
using Holdfast.Management.Feed;
using Holdfast.Management.History;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Machines;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Alerts;

/// <summary>Observes the cluster, the jobs, the report and the service itself for the alert service.</summary>
internal sealed partial class AlertWatch(AgentLink agent, AlertService alerts, ClusterFollower follower, ComplianceWatch compliance, PolicyDesk policies, MachineWatch machines, CertificateWatch certificates, RepositoryDatabase repository, HistoryKeeper history, Vaults.VaultDesk vaults, Vaults.VaultWatch probes, Recoveries.FormatGuard format, TimeProvider time, ILogger<AlertWatch> logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongInterval = TimeSpan.FromSeconds(30);
    private readonly RecoveringRoles _recovering = new();
    private readonly DownRoles _down = new();
    private readonly InvalidPolicies _invalid = new();
    private (FeedView View, long Changed, long Asked, TimeSpan Slowest, IReadOnlyList<FailureOutlook> All)? _failures;
    private long? _evaluated;

    // Roles that only one node may own: they lose nothing when nobody else could take them.
    private HashSet<string> _bound = [];

    /// <summary>Whether only one node may own a role, as far as that was seen. A sync counts as bound: it has its own alerts.</summary>
    public bool IsBound(string role) => _bound.Contains(role) || follower.Status?.Syncs.Contains(role) == true;

    /// <summary>Gets whether the cluster has quorum and the alert rules were evaluated lately.</summary>
    public bool IsWatching => follower.Status is { Store: not "no-quorum" } && _evaluated is { } at && time.GetElapsedTime(at) < LongInterval * 2;

    /// <summary>Observes nodes, roles, vaults and the history.</summary>
    public Task<TimeSpan> ObserveClusterAsync(CancellationToken cancellationToken) => TryAsync(async view =>
    {
        var cluster = view.Status;
        if (cluster.Store != "no-quorum")
            _bound = cluster.Nodes.Count == 1
                ? [.. cluster.Roles.Select(role => role.Name)] : BoundRoles.Of(view.Roles.Specs);
        var (failures, isCertain) = await ReadFailuresAsync(view, cancellationToken);
        var recovering = _recovering.Observe(cluster, alerts.State.Alerts.Values, time.GetElapsedTime(0));
        var signals = ClusterSignals.Of(cluster, failures, IsBound)
            .AddRange(_down.Observe(cluster, time.GetElapsedTime(0))).AddRange(recovering);
        var observed = new AlertInput.Observed(ClusterSignals.Source, signals)
        {
            OutcomeOf = signal => ClusterSignals.OutcomeOf(signal, cluster),
        };
        await alerts.TellAsync(observed, cancellationToken);
        var guests = VmSignals.Of(cluster.Roles, hasOwnTriggers: true);
        if (!guests.IsEmpty && !await format.IsReachedAsync(cancellationToken, VmSignals.SinceFormat)) guests = VmSignals.Of(cluster.Roles, hasOwnTriggers: false);
        await TellAsync(VmSignals.Source, guests, cancellationToken);
        await TellAsync(ServiceSignals.Source, ServiceSignals.OfDatabase(repository.State.IsUp ? null : repository.State.Reason), cancellationToken);
        await TellAsync(VaultSignals.Source, VaultSignals.Of(vaults.All), cancellationToken);
        await TellAsync(VaultSignals.ProbeSource, VaultSignals.OfProbes(vaults.All, probes.StatusOf, alerts.State.Alerts.Values, probes.HasOwnTrigger), cancellationToken);
        if (history.Report(cluster) is { Available: true } stored)
            await TellAsync(HistorySignals.Source, HistorySignals.Of(stored), cancellationToken);
        _evaluated = time.GetTimestamp();
        return !isCertain || _down.IsWaiting || recovering.Count > 0 ? Interval : LongInterval;
    });

    /// <summary>Observes the runs of jobs, the validity of policies, disks and certificates.</summary>
    public Task<TimeSpan> ObserveJobsAsync(
        ImmutableArray<AlertRule> rules, CancellationToken cancellationToken) => TryAsync(async view =>
    {
        if (view.Status.Store == "no-quorum") return LongInterval;
        var now = time.GetUtcNow();
        var failures = JobSignals.Of(JobsOf(view));
        await TellAsync(JobSignals.Source, failures, cancellationToken);
        List<string> nodes = [.. view.Status.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal)];
        await TellOfNodesAsync(nodes, now, cancellationToken);
        await ObservePoliciesAsync(cancellationToken);
        var (isRead, console) = await TellOfConsoleAsync(now, cancellationToken);
        // An open alert takes a new text only once a minute, so it is told again.
        return !isRead || _invalid.IsWaiting || !failures.IsEmpty ? LongInterval
            : AlertDeadline.Pause(ExpiriesAfter(TimeSpan.Zero), ExpiriesAfter, rules, Interval);

        IEnumerable<AlertSignal> ExpiriesAfter(TimeSpan pause) => nodes
            .SelectMany(node => CertificateSignals.Of(node, certificates.Find(node) ?? [], true, now + pause))
            .Concat(CertificateSignals.OfConsole(console, now + pause));
    });

    /// <summary>Observes whether the jobs of policies have the settings of their vaults.</summary>
    public Task<TimeSpan> ObserveUnconfirmedAsync(CancellationToken cancellationToken) => TryAsync(async view =>
    {
        if (view.Status.Store == "no-quorum") return LongInterval;
        // Asking for the format here also lets the alerts know of a finished upgrade.
        var canUpdate = await format.IsReachedAsync(cancellationToken, PolicyJobKeys.SinceFormat);
        var roles = view.Roles.Specs;
        var changes = policies.All.Select(one => (one, JobReconciliation.Of(policies.Compile(one), roles, canUpdate)));
        await TellAsync(MisdirectedJobs.Source, MisdirectedJobs.Of(changes), cancellationToken);
        return canUpdate ? Rule.Refresh : LongInterval;
    });

    /// <summary>Observes the objectives of items, and returns for how long time alone changes no alert.</summary>
    /// <remarks>Restore points go on ageing while the view is outdated, so this does not need it.</remarks>
    public async Task<TimeSpan> ObserveObjectivesAsync(
        ImmutableArray<AlertRule> rules, CancellationToken cancellationToken)
    {
        if (!compliance.HasReported) return Interval;
        var (now, all) = (time.GetUtcNow(), policies.All);
        var items = compliance.ThingsAt(now);
        var broken = SignalsOf(items, now);
        var observed = new AlertInput.Observed(ComplianceSignals.Source, broken)
        {
            OutcomeOf = signal => ComplianceSignals.OutcomeOf(signal, items),
        };
        await alerts.TellAsync(observed, cancellationToken);
        return AlertDeadline.Pause(
            broken, pause => SignalsOf(compliance.ThingsAt(now + pause), now + pause), rules, Interval);

        ImmutableArray<AlertSignal> SignalsOf(ImmutableArray<ThingCompliance> things, DateTimeOffset at) =>
            ComplianceSignals.Of(
                things, compliance.Unjudged, alerts.State.Alerts.Values,
                name => all.FirstOrDefault(policy => policy.Name == name)?.AlertChannels ?? [], at);
    }

    // An outdated view closes no alert, and the heartbeat stops without an evaluation.
    private async Task<TimeSpan> TryAsync(Func<FeedView, Task<TimeSpan>> observeAsync)
    {
        try
        {
            if (follower.View is not null) return await observeAsync(follower.RequireCurrent());
        }
        catch (HoldfastException notNow) when (notNow.Kind != ErrorKind.Conflict)
        {
            Log.NotLooked(logger, notNow.Message);
        }

        return Interval;
    }

    // The agent reuses an answer for ten times as long as it took, so one that follows a change may be from before it.
    private async Task<(IReadOnlyList<FailureOutlook> All, bool IsCertain)> ReadFailuresAsync(
        FeedView view, CancellationToken cancellationToken)
    {
        var now = time.GetTimestamp();
        var last = _failures is { } known && known.View == view ? known
            : (view, now, now, _failures?.Slowest ?? default, []);
        if (!IsCertain() || time.GetElapsedTime(last.Asked) >= Rule.Refresh)
        {
            var all = await agent.CallAsync(ClusterApi.ListFailures.With("pairs", false), cancellationToken);
            var took = time.GetElapsedTime(now);
            _failures = last = (view, last.Changed, now, took > last.Slowest ? took : last.Slowest, all);
        }

        return (last.All, IsCertain());

        bool IsCertain() => time.GetElapsedTime(last.Changed, last.Asked) > last.Slowest * 11;
    }

    private Task ObservePoliciesAsync(CancellationToken cancellationToken)
    {
        var problems = policies.All.Select(policy => (policy, policies.Compile(policy).Problems.FirstOrDefault()));
        var open = alerts.State.Alerts.Values.Where(alert => alert is { Holds: true, Source: InvalidPolicies.Source });
        var signals = _invalid.Observe(problems, [.. open.Select(one => one.Signal.Subject)], time.GetElapsedTime(0));
        return TellAsync(InvalidPolicies.Source, signals, cancellationToken);
    }

    private async Task TellOfNodesAsync(List<string> nodes, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var first = nodes.FirstOrDefault(node => certificates.Find(node) is not null);
        foreach (var node in nodes)
        {
            if (machines.Find(node) is { Trouble: null, IsRecalled: false } sight) await TellAsync(MachineSignals.Prefix + node, MachineSignals.Of(node, DisksOf(sight)), cancellationToken);
            if (certificates.Find(node) is { } known) await TellAsync(CertificateSignals.Prefix + node, CertificateSignals.Of(node, known, withAuthority: node == first, now), cancellationToken);
        }

        // A node that was taken out says nothing any more, and nothing about it is of interest.
        foreach (var source in alerts.State.Alerts.Values.Where(alert => alert.Holds).Select(alert => alert.Source).OfType<string>().Distinct().ToList())
        {
            if (((string[])[MachineSignals.Prefix, CertificateSignals.Prefix]).FirstOrDefault(source.StartsWith) is { } prefix && !nodes.Contains(source[prefix.Length..])) await TellAsync(source, [], cancellationToken);
        }
    }

    private async Task<(bool IsRead, ConsoleCertificateInfo? Certificate)> TellOfConsoleAsync(
        DateTimeOffset now, CancellationToken cancellationToken)
    {
        try
        {
            var status = await agent.CallAsync(ConsoleCertificateApi.Get.With("nodes", false), cancellationToken);
            await TellAsync(CertificateSignals.ConsoleSource, CertificateSignals.OfConsole(status.Certificate, now), cancellationToken);
            return (true, status.Certificate);
        }
        catch (HoldfastException unknown) when (unknown.Kind != ErrorKind.Conflict || unknown.Code is "secret.sealed" or "trust.no-key")
        {
            Log.NotLooked(logger, unknown.Message); // Its alert stays as it is, and the others are still evaluated.
            return (false, null);
        }
    }

    private Task TellAsync(string source, ImmutableArray<AlertSignal> signals, CancellationToken cancellationToken) =>
        alerts.TellAsync(new AlertInput.Observed(source, signals), cancellationToken);

    private static IEnumerable<DiskFacts> DisksOf(MachineSight sight) =>
        from volume in Volumes(sight)
        where volume.TryGetProperty("freeBytes", out var free) && free.ValueKind == JsonValueKind.Number && volume.GetProperty("mounts").GetArrayLength() > 0
        select new DiskFacts(volume.GetProperty("mounts")[0].GetProperty("path").GetString()!, volume.GetProperty("freeBytes").GetInt64(), volume.GetProperty("totalBytes").GetInt64());

    private static IEnumerable<JsonElement> Volumes(MachineSight sight) => sight.Local is { ValueKind: JsonValueKind.Array } local ? local.EnumerateArray() : [];

    private List<JobFacts> JobsOf(FeedView view)
    {
        List<JobFacts> facts = [];
        var specs = view.Roles.Specs.ToDictionary(spec => spec.Name.Value, StringComparer.Ordinal);
        foreach (var (job, runs) in view.Jobs.Values)
        {
            if (runs.Count == 0) continue;
            var spec = specs.GetValueOrDefault(job.Name);
            var policy = spec is null ? null : PolicyPlan.PolicyOf(spec);
            var restore = job.RemoveAt is not null && spec?.Resources is [var resource]
                ? JobKinds.OptionsOf(job.Name, resource) as RestoreJob : null;
            facts.Add(new JobFacts(job.Name, policy, spec is null ? null : PolicyPlan.ThingOf(spec),
                policies.All.FirstOrDefault(known => known.Name == policy)?.AlertChannels ?? [], runs,
                job.DisplayName, IsStopped: spec?.Desired == DesiredState.Offline, restore));
        }

        return facts;
    }

    private static partial class Log // Event ids 6300-6319: what alerts are told from.
    {
        [LoggerMessage(6300, LogLevel.Warning, "Cannot evaluate alert conditions: {Reason}")]
        public static partial void NotLooked(ILogger logger, string reason);
    }
}
