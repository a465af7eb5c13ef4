using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Compliance;
using Holdfast.Management.History;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Machines;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Alerts;

/// <summary>Looks at the cluster, the jobs, the report and the service itself every few seconds, and tells the alert service what it sees.</summary>
internal sealed partial class AlertWatch(AgentLink agent, AlertService alerts, ClusterFollower follower, ComplianceWatch compliance, PolicyDesk policies, MachineWatch machines, CertificateWatch certificates, RepositoryDatabase repository, HistoryKeeper history, Vaults.VaultDesk vaults, Vaults.VaultWatch probes, Recoveries.FormatGuard format, TimeProvider time, ILogger<AlertWatch> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongInterval = TimeSpan.FromSeconds(30);
    private readonly RecoveringRoles _recovering = new();
    private readonly DownRoles _down = new();
    private readonly InvalidPolicies _invalid = new();
    private long? _looked;
    private long? _evaluated;

    // Roles that only one node may own: they lose nothing when nobody else could take them.
    private HashSet<string> _bound = [];

    /// <summary>Whether only one node may own a role, as far as that was seen. A sync counts as bound: it has its own alerts.</summary>
    public bool IsBound(string role) => _bound.Contains(role) || follower.Status?.Syncs.Contains(role) == true;

    /// <summary>Gets whether the cluster has quorum and the alert rules were evaluated lately.</summary>
    public bool IsWatching => follower.Status is { Store: not "no-quorum" } && _evaluated is { } at && time.GetElapsedTime(at) < LongInterval * 2;

    /// <summary>Gets the jobs that have run, as last read.</summary>
    public IReadOnlyList<JobDetail> Jobs { get; private set; } = [];

    /// <summary>Looks until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await LookAsync(cancellationToken);
            }
            catch (HoldfastException notNow) when (notNow.Kind != ErrorKind.Conflict)
            {
                Log.NotLooked(logger, notNow.Message);
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        if (follower.Status is not { } cluster) return;
        // What takes a question for each role or machine is asked more seldom.
        var now = time.GetUtcNow();
        if (cluster.Store != "no-quorum" && (_looked is not { } looked || time.GetElapsedTime(looked) >= LongInterval))
        {
            var roles = await policies.RolesAsync(cancellationToken);
            _bound = cluster.Nodes.Count == 1 ? [.. cluster.Roles.Select(role => role.Name)] : BoundRoles.Of(roles);
            await TellAsync(JobSignals.Source, JobSignals.Of(await JobsAsync(roles, cancellationToken)), cancellationToken);
            await TellOfNodesAsync([.. cluster.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal)], now, cancellationToken);
            await ObservePoliciesAsync(cancellationToken);
            await ObserveUnconfirmedAsync(roles, cancellationToken);
            _looked = time.GetTimestamp();
            await TellOfConsoleAsync(now, cancellationToken);
        }

        var failures = await agent.CallAsync(ClusterApi.ListFailures.With("pairs", false), cancellationToken);
        var recovering = _recovering.Observe(cluster, alerts.State.Alerts.Values, time.GetElapsedTime(0));
        var signals = ClusterSignals.Of(cluster, failures, IsBound)
            .AddRange(_down.Observe(cluster, time.GetElapsedTime(0))).AddRange(recovering);
        await TellAsync(ClusterSignals.Source, signals, cancellationToken);
        var guests = VmSignals.Of(cluster.Roles, hasOwnTriggers: true);
        if (!guests.IsEmpty && !await format.IsReachedAsync(cancellationToken, VmSignals.SinceFormat)) guests = VmSignals.Of(cluster.Roles, hasOwnTriggers: false);
        await TellAsync(VmSignals.Source, guests, cancellationToken);
        var all = policies.All;
        if (compliance.HasReported)
        {
            var items = compliance.Things;
            var broken = ComplianceSignals.Of(
                items, compliance.Unjudged, alerts.State.Alerts.Values,
                name => all.FirstOrDefault(policy => policy.Name == name)?.AlertChannels ?? [], now);
            var observed = new AlertInput.Observed(ComplianceSignals.Source, broken)
            {
                OutcomeOf = signal => ComplianceSignals.OutcomeOf(signal, items),
            };
            await alerts.TellAsync(observed, cancellationToken);
        }

        await TellAsync(ServiceSignals.Source, ServiceSignals.OfDatabase(repository.State.IsUp ? null : repository.State.Reason), cancellationToken);
        await TellAsync(VaultSignals.Source, VaultSignals.Of(vaults.All), cancellationToken);
        await TellAsync(VaultSignals.ProbeSource, VaultSignals.OfProbes(vaults.All, probes.StatusOf, alerts.State.Alerts.Values, probes.HasOwnTrigger), cancellationToken);
        if (history.Report(cluster) is { Available: true } stored)
            await TellAsync(HistorySignals.Source, HistorySignals.Of(stored), cancellationToken);
        _evaluated = time.GetTimestamp();
    }

    private Task ObservePoliciesAsync(CancellationToken cancellationToken)
    {
        var problems = policies.All.Select(policy => (policy, policies.Compile(policy).Problems.FirstOrDefault()));
        var open = alerts.State.Alerts.Values.Where(alert => alert is { Holds: true, Source: InvalidPolicies.Source });
        var signals = _invalid.Observe(problems, [.. open.Select(one => one.Signal.Subject)], time.GetElapsedTime(0));
        return TellAsync(InvalidPolicies.Source, signals, cancellationToken);
    }

    private async Task ObserveUnconfirmedAsync(IReadOnlyList<RoleSpec> roles, CancellationToken cancellationToken)
    {
        // Asking for the format here also lets the alerts know of a finished upgrade.
        var canUpdate = await format.IsReachedAsync(cancellationToken, PolicyJobKeys.SinceFormat);
        var changes = policies.All.Select(one => (one, JobReconciliation.Of(policies.Compile(one), roles, canUpdate)));
        await TellAsync(MisdirectedJobs.Source, MisdirectedJobs.Of(changes), cancellationToken);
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

    private async Task TellOfConsoleAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        try
        {
            var status = await agent.CallAsync(ConsoleCertificateApi.Get.With("nodes", false), cancellationToken);
            await TellAsync(CertificateSignals.ConsoleSource, CertificateSignals.OfConsole(status.Certificate, now), cancellationToken);
        }
        catch (HoldfastException unknown) when (unknown.Kind != ErrorKind.Conflict || unknown.Code is "secret.sealed" or "trust.no-key")
        {
            Log.NotLooked(logger, unknown.Message); // Its alert stays as it is, and the others are still evaluated.
        }
    }

    private Task TellAsync(string source, System.Collections.Immutable.ImmutableArray<AlertSignal> signals, CancellationToken cancellationToken) =>
        alerts.TellAsync(new AlertInput.Observed(source, signals), cancellationToken);

    private static IEnumerable<DiskFacts> DisksOf(MachineSight sight) =>
        from volume in Volumes(sight)
        where volume.TryGetProperty("freeBytes", out var free) && free.ValueKind == JsonValueKind.Number && volume.GetProperty("mounts").GetArrayLength() > 0
        select new DiskFacts(volume.GetProperty("mounts")[0].GetProperty("path").GetString()!, volume.GetProperty("freeBytes").GetInt64(), volume.GetProperty("totalBytes").GetInt64());

    private static IEnumerable<JsonElement> Volumes(MachineSight sight) => sight.Local is { ValueKind: JsonValueKind.Array } local ? local.EnumerateArray() : [];

    private async Task<IReadOnlyList<JobFacts>> JobsAsync(IReadOnlyList<RoleSpec> roles, CancellationToken cancellationToken)
    {
        List<JobFacts> facts = [];
        List<JobDetail> details = [];
        var specs = roles.ToDictionary(spec => spec.Name.Value, StringComparer.Ordinal);
        foreach (var job in await agent.CallAsync(JobApi.List, cancellationToken))
        {
            if (job is { Last: null, Present: null }) continue;
            var spec = specs.GetValueOrDefault(job.Name);
            var policy = spec is null ? null : PolicyPlan.PolicyOf(spec);
            details.Add(await agent.CallAsync(JobApi.Get.At(job.Name), cancellationToken));
            var restore = job.RemoveAt is not null && spec?.Resources is [var resource]
                ? JobKinds.OptionsOf(job.Name, resource) as RestoreJob : null;
            facts.Add(new JobFacts(job.Name, policy, spec is null ? null : PolicyPlan.ThingOf(spec), policies.All.FirstOrDefault(known => known.Name == policy)?.AlertChannels ?? [], details[^1].Runs,
                job.DisplayName, IsStopped: spec?.Desired == DesiredState.Offline, restore));
        }

        Jobs = details;
        return facts;
    }

    private static partial class Log // Event ids 6300-6319: what alerts are told from.
    {
        [LoggerMessage(6300, LogLevel.Warning, "Cannot evaluate alert conditions: {Reason}")]
        public static partial void NotLooked(ILogger logger, string reason);
    }
}
