using Holdfast.Agent.Doctor;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Upgrades;

/// <summary>
/// Restarts node after node on the build that is installed there, each emptied by planned moves before. It keeps nothing: whoever asks again, on any node, goes on where it ended.
/// </summary>
internal sealed class ClusterUpgrade(LocalNode local, LocalMember etcdMember, ClusterOperations operations, PeerClient? peerClient, Fleet fleet, Examination examination, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DoctorLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan EmptyLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan BackLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan WellLimit = TimeSpan.FromMinutes(1);

    private readonly AccessUpgrade _access = new(local.RetryingRegistry.Store, time);

    /// <summary>What an administrator must decide before the record format can be raised.</summary>
    public Task<List<string>> FindBlockersAsync(CancellationToken cancellationToken) =>
        _access.FindBlockersAsync(fleet.View, [], cancellationToken);

    /// <summary>What every node runs and has installed.</summary>
    public async Task<UpgradeStatus> StatusAsync(CancellationToken cancellationToken)
    {
        var view = fleet.View;
        var builds = await Task.WhenAll(fleet.All.Select(async node => (node.Name, Build: await fleet.BuildOfAsync(node, cancellationToken))));
        return new UpgradeStatus(
            view.Settings?.Format ?? RecordFormat.First, RecordFormat.Newest,
            [.. builds.Select(node => new UpgradeNode(node.Name.Value, node.Build?.Running, node.Build?.Guard, node.Build?.Installed, node.Build?.Format ?? (view.Builds.TryGetValue(node.Name, out var said) ? said.Value.Format : null)))]);
    }

    /// <summary>Brings nodes to the build that is installed on this one.</summary>
    /// <param name="only">The one node that is meant; null for all.</param>
    /// <param name="finish">Whether the cluster's record format is raised in the end.</param>
    /// <param name="keepOpen">The roles whose servers may stay open when it is.</param>
    /// <param name="tell">Is given each step that was done.</param>
    /// <param name="cancellationToken">Ends the walk between two steps.</param>
    /// <returns>What was done; null when this node itself is ready to be restarted, after which somebody has to ask again.</returns>
    /// <exception cref="HoldfastException">Codes <c>upgrade.*</c>, <c>node.not-found</c>, <c>node.unreachable</c>.</exception>
    public async Task<string?> RunAsync(
        NodeName? only, bool finish, string[] keepOpen, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var wanted = InstalledBuild.Look().Installed ?? throw new HoldfastException(ErrorKind.Conflict, "upgrade.unknown", $"Cannot determine which version is installed on {local.Name}.", "Install the new version on this node first.");
        var online = RoleReadiness.Online(fleet.View);
        var nodes = await VerifyUpgradedAsync(only, wanted, tell, cancellationToken);
        online.UnionWith(RoleReadiness.Online(fleet.View));
        if (RoleReadiness.Missing(fleet.View).ToList() is { Count: > 0 } missing)
            await tell($"Continuing although these roles are not online: {string.Join(", ", missing)}. See 'holdfast role explain'.");
        while (true)
        {
            var leader = await etcdMember.LeaderAsync(cancellationToken) is { } name ? new NodeName(name) : (NodeName?)null;
            if (UpgradeRules.Next(fleet.View, nodes, wanted, local.Name, leader) is not { } node) break;
            await AwaitStandbysAsync(node, tell, cancellationToken);
            await etcdMember.RequireSpareVoteAsync(fleet.View, node, cancellationToken);
            await EmptyAsync(node, nodes.First(known => known.Node == node).Running, wanted, tell, cancellationToken);
            if (node == local.Name)
            {
                await tell($"{node}: restarting; the upgrade resumes when it is back");
                return null;
            }

            await RestartAsync(node, cancellationToken);
            await tell($"{node}: restarting");
            await SettleAsync(node, wanted, tell, cancellationToken);
            await fleet.UntilAsync(() => Task.FromResult(online.IsSubsetOf(RoleReadiness.Online(fleet.View))), BackLimit, () => new HoldfastException(ErrorKind.Conflict, "upgrade.role-offline",
                $"{string.Join(", ", online.Except(RoleReadiness.Online(fleet.View)))} did not come back online after {node} restarted. The upgrade has stopped.", "See 'holdfast role explain', then run the command again."), cancellationToken);
            nodes = await RequireInstalledAsync(only, wanted, cancellationToken);
        }

        if (finish) return await FinishAsync(wanted, keepOpen, cancellationToken);
        var open = only is null && fleet.View.Settings is { } settings && settings.Format < RecordFormat.Newest;
        return $"{(only is { } one ? $"Node {one} runs" : "Every node runs")} {Short(wanted)}.{(open ? $" The cluster keeps record format {fleet.View.Settings!.Format}, and you can downgrade, until you run 'holdfast cluster upgrade --finish'." : "")}";
    }

    /// <summary>Ends this node's processes once it has no roles, so that what is installed is started.</summary>
    /// <exception cref="HoldfastException">Code <c>upgrade.not-empty</c>.</exception>
    public void RequireEmpty()
    {
        if (MustLeave(local.Name).ToList() is { Count: > 0 } roles)
            throw new HoldfastException(ErrorKind.Conflict, "upgrade.not-empty", $"Node {local.Name} still owns {string.Join(", ", roles)}.", $"Drain it first: holdfast node drain {local.Name}");
    }

    private async Task<string> FinishAsync(string wanted, string[] keepOpen, CancellationToken cancellationToken)
    {
        var raised = await operations.RaiseFormatAsync(
            RecordFormat.Newest, view => _access.PrepareAsync(view, keepOpen, cancellationToken), cancellationToken);
        if (raised) journal.Add("cluster.format-raised", $"The cluster now uses record format {RecordFormat.Newest}, which older versions cannot read.");
        return raised ? $"Every node runs {Short(wanted)}, and the cluster now uses record format {RecordFormat.Newest}. Versions that do not support it are rejected." : $"Every node runs {Short(wanted)}; the cluster already uses record format {RecordFormat.Newest}.";
    }

    /// <summary>Checks the nodes that already run the build: an earlier call may have ended before or at their checks.</summary>
    /// <returns>What the nodes run afterwards.</returns>
    private async Task<IReadOnlyList<NodeUpgradeState>> VerifyUpgradedAsync(NodeName? only, string wanted, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        HashSet<NodeName> verified = [];
        while (true)
        {
            // Read each time, because a restart that an earlier call began can finish meanwhile.
            var nodes = await RequireInstalledAsync(only, wanted, cancellationToken);
            // A node that is still starting goes first: the others' checks need it.
            var pending = nodes.Where(node => node.Runs(wanted)).Select(node => node.Node).Except(verified).OrderBy(IsMember).ToList();
            if (pending.Count == 0) return nodes;
            foreach (var node in pending) await SettleAsync(node, wanted, tell, cancellationToken);
            verified.UnionWith(pending);
        }
    }

    /// <summary>A broken standby only delays the upgrade. The drain still refuses to block writes.</summary>
    private async Task AwaitStandbysAsync(NodeName node, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        string Pending() => string.Join("; ", StandbyReadiness.Pending(fleet.View, node));
        if (Pending() is not { Length: > 0 } awaited) return;
        await tell($"{node}: waiting for standbys: {awaited}");
        for (var begun = time.GetTimestamp(); Pending().Length > 0 && time.GetElapsedTime(begun) < BackLimit;) await Task.Delay(Look, time, cancellationToken);
        if (Pending() is { Length: > 0 } left) await tell($"{node}: continuing with less redundancy: {left}");
    }

    private async Task EmptyAsync(NodeName node, string running, string wanted, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var roles = MustLeave(node).ToList();
        await operations.DrainForRestartAsync(node, cancellationToken);
        await tell($"{node}: {Short(running)} to {Short(wanted)}; {(roles.Count == 0 ? "no roles need to move" : $"{string.Join(", ", roles)} {(roles.Count == 1 ? "moves" : "move")} away")}");
        await fleet.UntilAsync(() => Task.FromResult(!MustLeave(node).Any()), EmptyLimit, () => new HoldfastException(ErrorKind.Conflict, "upgrade.not-empty",
            $"{string.Join(", ", MustLeave(node))} did not move off {node}, so the node was not restarted.", $"See 'holdfast role explain'. To stop draining {node}: holdfast node resume {node}"), cancellationToken);
    }

    private async Task RestartAsync(NodeName node, CancellationToken cancellationToken)
    {
        if (peerClient is not { } peers) throw new HoldfastException(ErrorKind.Unavailable, "node.unreachable", $"Node {node} is unreachable.", "This cluster has one node.");
        await RestartRetry.RunAsync(() => peers.RestartAsync(operations.FindNode(node).Value, cancellationToken), time, cancellationToken);
    }

    /// <summary>Waits until a node is back on the build, is a full member again, and finds nothing wrong with itself.</summary>
    private async Task SettleAsync(NodeName node, string wanted, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        NodeBuildAnswer? last = null;
        await fleet.UntilAsync(
            async () => (last = await fleet.BuildOfAsync(operations.FindNode(node).Value, cancellationToken)) is { Holds: true } build && build.Running == wanted && build.Guard == wanted && IsMember(node),
            BackLimit, () => new HoldfastException(ErrorKind.Unavailable, "upgrade.not-back", $"Node {node} did not come back on {Short(wanted)}{(last is { } seen ? $": its agent is {Short(seen.Running)}, its leash {Short(seen.Guard)}{(seen.Holds ? "" : ", and it holds no lease")}" : ": its agent is not responding")}. The upgrade has stopped.",
                $"Check 'journalctl -u holdfast' on {node}, fix the cause and run the command again."), cancellationToken);
        IReadOnlyList<Finding> problems = [];
        await fleet.UntilAsync(
            async () => (problems = [.. (await ExamineAsync(node, cancellationToken)).Where(finding => finding.Level == FindingLevel.Problem)]).Count == 0,
            WellLimit, () => new HoldfastException(ErrorKind.Conflict, "upgrade.unwell", $"Node {node} runs {Short(wanted)} but failed its health checks: {string.Join(" ", problems.Select(problem => problem.What))} The upgrade has stopped.",
                $"{string.Join(" ", problems.Select(problem => problem.Do).OfType<string>().Distinct())} Then run the command again."), cancellationToken);
        await tell($"{node}: runs {Short(wanted)} and passed its health checks");
    }

    private IEnumerable<RoleName> MustLeave(NodeName node)
    {
        var (view, seen) = operations.Situation();
        return UpgradeRules.MustLeave(view, seen, node);
    }

    private bool IsMember(NodeName node) => fleet.IsUp(node) && fleet.View.Nodes.TryGetValue(node, out var record) && !record.Value.ShuttingDown;

    private async Task<IReadOnlyList<Finding>> ExamineAsync(NodeName node, CancellationToken cancellationToken)
    {
        if (node == local.Name) return await examination.OfNodeAsync(cancellationToken);
        return peerClient is { } peers && await peers.TryAskAsync(operations.FindNode(node).Value, "v1/peer/doctor", ApiJson.Default.IReadOnlyListFinding, DoctorLimit, cancellationToken) is { } findings ? findings
            : [new Finding(node.Value, "network", FindingLevel.Problem, $"Could not run the health checks on {node}.", $"Run 'holdfast doctor' on {node}.")];
    }

    private async Task<IReadOnlyList<NodeUpgradeState>> RequireInstalledAsync(NodeName? only, string wanted, CancellationToken cancellationToken)
    {
        var nodes = only is { } one ? [operations.FindNode(one).Value] : fleet.Nodes;
        var asked = await Task.WhenAll(nodes.Select(async node => (node.Name, Build: await PatientlyAsync(node, cancellationToken))));
        if (asked.Where(node => node.Build is null).Select(node => node.Name).ToList() is { Count: > 0 } silent)
            throw Fleet.Unreachable(silent);
        if (asked.Where(node => node.Build!.Installed != wanted).ToList() is { Count: > 0 } others)
            throw new HoldfastException(ErrorKind.Conflict, "upgrade.not-installed", $"{string.Join(", ", others.Select(node => $"{node.Name} has {Short(node.Build!.Installed)} installed"))}, but {local.Name} has {Short(wanted)}. This command restarted no nodes.", "Install the same build on every node (./install, or the package), then run the command again.");
        return [.. asked.Select(node => new NodeUpgradeState(node.Name, node.Build!.Running, node.Build.Guard, node.Build.Installed))];
    }

    /// <summary>A node that an interrupted walk left on its way down, or up again, is waited for.</summary>
    private async Task<NodeBuildAnswer?> PatientlyAsync(NodeRecord node, CancellationToken cancellationToken)
    {
        var begun = time.GetTimestamp();
        while (true)
        {
            if (await fleet.BuildOfAsync(node, cancellationToken) is { } build) return build;
            if (!operations.FindNode(node.Name).Value.ShuttingDown || time.GetElapsedTime(begun) > BackLimit) return null;
            await Task.Delay(Look, time, cancellationToken);
        }
    }

    // Enough of the commit to tell two builds of one version apart.
    private static string Short(string? version) => version is null ? "an unknown version" : version.IndexOf('+', StringComparison.Ordinal) is var plus and > 0 && version.Length > plus + 13 ? version[..(plus + 13)] : version;
}
