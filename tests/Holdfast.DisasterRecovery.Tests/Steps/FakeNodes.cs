using Holdfast.Blocks.Machines;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Sites;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>The lost nodes. A virtual machine joins a few ticks after its start, if its original is evicted.</summary>
internal sealed class FakeNodes(FakeRoles roles, CrashInjector crashes) : IGuestMachines
{
    private const int BootTicks = 4;

    private readonly Dictionary<string, int> _uptime = [];

    public HashSet<string> Evicted { get; } = [];

    public HashSet<string> ConfirmedDown { get; } = [];

    public HashSet<string> Up { get; } = [];

    /// <summary>Gets the originals that respond at their addresses again.</summary>
    public HashSet<string> Returned { get; } = [];

    public Dictionary<string, NodeSettings> Settings { get; } = [];

    /// <summary>Gets or sets the node that creates a new store, which needs no evictions; null if there is one.</summary>
    public string? Seed { get; set; }

    public bool IsStorePortFiltered { get; set; }

    public int RequestsWithoutStore { get; private set; }

    private bool HasStore => Seed is null || Up.Contains(Seed);

    public bool HasRunningGuest(string node) => roles.IsRunning(Guest.NameOf(StepVault.Layout.Id, node));

    public void MapRoutes(FakeClusterClient api)
    {
        api.Query(NodesApi.List, _ => Describe());
        api.Command(NodesApi.Evict, name => Evicted.Add(RequireState(name, isUp: false)));
        api.Command(NodesApi.ConfirmDown, name => ConfirmedDown.Add(RequireState(name, isUp: false)));
        api.Command(NodesApi.PutSettings, (name, settings) => Settings[RequireState(name, isUp: true)] = settings);
        api.Map(ClusterApi.CreateJoinToken, (_, _) => new TokenResponse("token", DateTimeOffset.MaxValue));
    }

    public void Tick()
    {
        foreach (var node in _uptime.Keys.Where(HasRunningGuest).ToList())
        {
            if (++_uptime[node] >= BootTicks && (Seed is null ? Evicted.Remove(node) : node == Seed || HasStore))
                Up.Add(node);
        }
    }

    public Task<Presence> ProbeAsync(LayoutNode node, TimeProvider time, CancellationToken stop) =>
        Task.FromResult(
            Returned.Contains(node.Name) || HasRunningGuest(node.Name) ? Presence.Answers : Presence.Silent
        );

    public Task<bool> IsStoreListeningAsync(Guest guest, TimeProvider time, CancellationToken stop) =>
        Task.FromResult(HasStore && !IsStorePortFiltered);

    public Task<string> FindSnapshotAsync(DisasterRecoveryContext context, Guest guest, CancellationToken stop) =>
        Task.FromResult(guest.Snapshot.Id);

    public Task BuildDiskAsync(
        DisasterRecoveryContext context,
        Guest guest,
        FirstBoot firstBoot,
        CancellationToken stop
    )
    {
        var node = guest.Node.Name;
        Assert.False(_uptime.GetValueOrDefault(node) > 0, $"Node {node} has already changed its disk.");
        _uptime[node] = 0;
        crashes.Reach($"build:{node}");
        return Task.CompletedTask;
    }

    private string RequireState(string node, bool isUp)
    {
        Assert.True(Up.Contains(node) == isUp, $"Node {node} must be {(isUp ? "up" : "down")} for this call.");
        return node;
    }

    private List<NodeStatus> Describe()
    {
        if (!HasStore)
        {
            RequestsWithoutStore++;
            throw new HoldfastException(ErrorKind.Unavailable, "recover.cluster-unavailable", "No node responds.");
        }

        return
        [
            .. from node in StepVault.Layout.Nodes
            let state = Up.Contains(node.Name) ? "up" : "down"
            let intent = Evicted.Contains(node.Name) ? NodeIntent.Evicted : NodeIntent.Active
            select new NodeStatus(node.Name, node.Kind, node.Voter, false, node.Address, state, intent, 1, null, []),
        ];
    }
}
