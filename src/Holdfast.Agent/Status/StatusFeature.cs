using System.Runtime.CompilerServices;
using System.Text.Json;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Features;
using Holdfast.Agent.Jobs.Volumes;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.LogQueries;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Planning;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Status;

/// <summary>Reports the state of this node and of the cluster.</summary>
internal sealed class StatusFeature(
    NodeContext node,
    EtcdFeature etcd,
    LeaseFeature leases,
    FailsafeFeature failsafe,
    PlanningFeature planning,
    OperationsFeature operations,
    LogFeature logs,
    PeerFeature peers
) : IAgentFeature, IDisposable
{
    private static readonly TimeSpan ExpiryPatience = TimeSpan.FromMilliseconds(500);

    private readonly SingleFailures _singleFailures = new(node.Time);
    private readonly ExpiredPeers _expired = new(node.Time);

    public StatusReport Report { get; } =
        new(
            node.Local,
            node.Condition,
            leases.Keeper,
            failsafe.LeaseMode,
            failsafe.Paths,
            planning.Planner,
            operations.Cluster,
            node.Time
        );

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Always.Map(AgentApi.Get, _ => Describe());
        routes.Map(ClusterApi.Get, async http =>
        {
            var status = await ClusterAsync(ExpiryPatience, http.RequestAborted);
            return status with { Roles = await logs.Failures.AddAsync(status.Roles, http) };
        });
        routes.MapRaw(ClusterApi.Watch, http =>
            StreamAsync(http, ApiJson.Default.ClusterStatus, WatchAsync(http.RequestAborted))
        );
        routes.Map(NodesApi.List, async http => (await ClusterAsync(TimeSpan.Zero, http.RequestAborted)).Nodes);
        routes.Map(AgentApi.ListSharedVolumes, _ => ListSharedVolumes());
        new RoleQueries(operations.Cluster, Report, logs.Failures).Map(routes);
        new ForecastQueries(operations.Cluster, _singleFailures, etcd.Member.Voters).Map(routes);
        var events = new EventQueries(node.Journal, peers.Client);
        events.MapEvents(routes);
        events.MapJournals(routes, node.Name, operations.Cluster);
    }

    public void Dispose() => _singleFailures.Dispose();

    private AgentInfo Describe()
    {
        var (condition, standing) = (node.Condition, leases.Keeper.Standing);
        if (condition.Suspended is { } suspended)
            return Info("starting", suspended);
        if (condition.LeftBehind is { } left)
            return Info("left-behind", left);
        if (node.Feed.Outgrown is { } outgrown)
            return Info("outdated", outgrown.Message);
        var (state, reason) =
            node.Feed.Trouble is { } trouble ? ("no-quorum", condition.MemberWaits ?? trouble)
            : leases.Keeper.Holds ? ("member", $"incarnation {standing.Incarnation}")
            : ("fenced", standing.Reason);
        return Info(state, condition.AddressProblem?.Message ?? FindFullDisk() ?? reason);

        AgentInfo Info(string state, string reason) =>
            new(InstalledBuild.Own, node.Name.Value, node.Local.Identity.ClusterName, state, reason)
            {
                Time = node.Time.GetUtcNow(),
                ClockDoubt = node.Time.Doubt,
                Listen = node.Options.Listen,
                HomeDirectory = Environment.IsPrivilegedProcess ? null : FindHomeDirectory(),
            };
    }

    // Other nodes learn of low space through the store, which a node with a full disk may no longer reach.
    private string? FindFullDisk() =>
        FullDiskCheck.IsFull(node.Options.StateDirectory)
            ? $"The disk of node {node.Name} is full. Free space on the file system of {node.Options.StateDirectory}."
            : null;

    private string FindHomeDirectory() =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is { Length: > 1 } home
            ? Path.TrimEndingDirectorySeparator(home)
            : node.Options.StateDirectory;

    private IReadOnlyList<SharedVolumeInfo> ListSharedVolumes()
    {
        var (view, seen) = operations.Cluster.Situation();
        return SharedVolumes.Of(view, node.Name, seen.Wall);
    }

    private async Task<ClusterStatus> ClusterAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        // A node that has never reached the store knows only why it cannot.
        if (node.Feed.Current is null && (FindFullDisk() ?? node.Condition.MemberWaits) is { } waits)
            throw new HoldfastException(ErrorKind.Unavailable, "store.unavailable", waits);
        var voters = etcd.Member.Voters.RecentAsync(cancellationToken);
        var status = Report.Cluster(await etcd.Member.LeaderAsync(cancellationToken), await voters, FindFullDisk());
        var down = status.Nodes.Where(one => one.State == "down" && one.Name != node.Name.Value);
        var records = node.Feed.Current?.View.Nodes;
        var expired = await _expired.WarningsAsync(
            down.Select(one => records?.GetValueOrDefault(new(one.Name)).Value).OfType<NodeRecord>(),
            patience
        );
        return expired.Count == 0
            ? status
            : status with
            {
                Warnings = [.. expired.Select(warning => warning.Message), .. status.Warnings],
                WarningDetails = [.. expired, .. status.WarningDetails ?? []],
            };
    }

    private async IAsyncEnumerable<ClusterStatus> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        string? last = null;
        while (true)
        {
            node.Condition.RequireAvailable(leases.Keeper.Holds);
            var (state, begun) = (node.Feed.Current, node.Time.GetTimestamp());
            var status = await ClusterAsync(TimeSpan.Zero, cancellationToken);

            // Renewals change the revision several times a second; only what a user would see counts as a change.
            var shown = JsonSerializer.Serialize(
                status with
                {
                    Revision = 0,
                    Nodes = [.. status.Nodes.Select(n => n with { LeaseAgeMs = null })],
                },
                ApiJson.Default.ClusterStatus
            );

            // A report on thousands of roles is slow, and with hundreds of nodes there is always a renewal.
            var rest = PollPace.After(node.Time.GetElapsedTime(begun), TimeSpan.Zero, longest: TimeSpan.FromSeconds(1));
            if (shown != last)
                yield return status;
            last = shown;
            await Task.Delay(rest, node.Time, cancellationToken);
            await node.Feed.WaitForNewsAsync(state, TimeSpan.FromMilliseconds(500), cancellationToken);
        }
    }
}
