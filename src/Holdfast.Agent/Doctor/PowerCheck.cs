using Holdfast.Agent.Fencing;
using Holdfast.Agent.Planning;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether this node could switch the others off if they were lost, and whether they could do that to it where roles rely on it.</summary>
internal sealed class PowerCheck(IPowerSwitches? switches, PlannerLoop planner) : ICheck
{
    private const string Name = "power";

    // Less than whoever asked this node waits for all of its checks.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        if (switches is null || planner.Situation() is not var (view, seen)) return [];
        if (!view.Nodes.TryGetValue(context.Node.Name, out var own) || own.Value.Kind != NodeKind.Member) return [];
        var tried = await Task.WhenAll(context.Others.Where(node => node.Settings?.Power is not null).Select(async node =>
            await TryAsync(context, switches, node.Name, Planner.IsUp(view, seen, node.Name), cancellationToken) is { } trouble
                ? context.Problem(Name, $"The fence device of {node.Name} {trouble}.", $"Check the device and its settings: 'holdfast node show {node.Name}'. If {node.Name} failed now, {context.Node.Name} could not fence it.")
                : context.Ok(Name, $"The fence device of {node.Name} responds.")));
        return own.Value.Settings?.Power is null && Relying(view, context.Node.Name) is { Count: > 0 } roles
            ? [.. tried, context.Warning(Name, $"This node has no fence device: if it fails, {string.Join(", ", roles)} will wait for manual fencing confirmation.", $"Configure one: 'holdfast node set {context.Node.Name} \"power=fence_… …\"'.")]
            : tried;
    }

    private static async Task<string?> TryAsync(CheckContext context, IPowerSwitches switches, NodeName node, bool isUp, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Limit, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await PowerTrial.TryAsync(switches, node, isUp, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"did not respond within {Limit.TotalSeconds:0} s";
        }
    }

    private static List<RoleName> Relying(ClusterView view, NodeName node) =>
        [.. view.Roles.Values.Select(role => role.Value).Where(role => role.FencedByPower && (role.PossibleOwners.IsEmpty || role.PossibleOwners.Contains(node))).Select(role => role.Name)];
}
