using Holdfast.Agent.Access;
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
using Holdfast.Agent.Scheduling;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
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
    JobFeature jobs,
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
        {
            var changes = WatchAsync(http).Where(one => one.Status is not null).Select(one => one.Status!);
            return StreamAsync(http, ApiJson.Default.ClusterStatus, changes);
        });
        routes.MapRaw(FeedApi.Follow, http =>
        {
            var writer = new FeedWriter(operations.Cluster, jobs.Operations, Caller.Of(http), node.Time);
            var updates = WatchAsync(http).Select(one => writer.Next(Describe(), one.Status, one.News));
            return StreamAsync(http, ApiJson.Default.FeedUpdate, updates);
        });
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
                ClockDoubt = node.Time.Doubt ?? node.Time.Gap,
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

    private async Task<ClusterStatus> ClusterAsync(TimeSpan patience, CancellationToken cancellationToken) =>
        await (await ReadAsync(patience, cancellationToken))(StatusScope.Whole);

    private async Task<Func<StatusScope, Task<ClusterStatus>>> ReadAsync(
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        // A node that has never reached the store knows only why it cannot.
        if (node.Feed.Current is null && (FindFullDisk() ?? node.Condition.MemberWaits) is { } waits)
            throw new HoldfastException(ErrorKind.Unavailable, "store.unavailable", waits);
        var survey = etcd.Member.Voters.RecentAsync(cancellationToken);
        var (leader, voters, disk) = (await etcd.Member.LeaderAsync(cancellationToken), await survey, FindFullDisk());
        return scope => AddExpiredAsync(Report.Cluster(scope, leader, voters, disk), patience);
    }

    private async Task<ClusterStatus> AddExpiredAsync(ClusterStatus status, TimeSpan patience)
    {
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

    private IAsyncEnumerable<(ClusterStatus? Status, long News)> WatchAsync(HttpContext http) =>
        new StatusWatch(
            node.Feed,
            cancellationToken =>
            {
                node.Condition.RequireAvailable(leases.Keeper.Holds);
                return ReadAsync(TimeSpan.Zero, cancellationToken);
            },
            () =>
                (
                    node.Feed.Trouble,
                    failsafe.LeaseMode.Mode,
                    leases.Keeper.Holds,
                    planning.Planner.Waiting.Count,
                    Report.CountLostLeases()
                ),
            node.Time
        ).FollowAsync(http.RequestAborted);
}
