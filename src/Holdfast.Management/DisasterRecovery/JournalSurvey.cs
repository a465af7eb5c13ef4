using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.DisasterRecovery;

/// <summary>Collects the unfinished recoveries from the nodes, each of which keeps its own journal.</summary>
internal sealed class JournalSurvey(AgentLink agent, VaultDesk vaults, ClusterFollower follower, TimeProvider time)
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(20);

    /// <summary>Asks the members in parallel. One that is not up is not waited for.</summary>
    public async Task<UnfinishedRecoveryList> ListAsync(CancellationToken cancellationToken)
    {
        var status = follower.Status ?? await agent.CallAsync(ClusterApi.Get, cancellationToken);
        var members = status.Nodes.Where(node => node is { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted });
        var lists = await Task.WhenAll(members.Select(node => TryReadAsync(node, cancellationToken)));
        return new([.. lists.SelectMany(list => list.Recoveries)], [.. lists.SelectMany(list => list.Warnings)]);
    }

    public async Task<IReadOnlyList<UnfinishedRecovery>> ReadAsync(string node, CancellationToken cancellationToken)
    {
        var look = new LookRequest(LookKind.UnfinishedRecoveries);
        var json = await agent.DownloadAsync(NodeVaultApi.Look.At(node), look, cancellationToken);
        return
        [
            .. LookOutput
                .Read(PlanningHelpers.ListUnfinished, json)
                .Select(one => one with { Node = node, Vault = NameOf(one.Vault) }),
        ];
    }

    private string NameOf(string vault) => vaults.All.FirstOrDefault(one => one.Location == vault)?.Name ?? vault;

    private async Task<UnfinishedRecoveryList> TryReadAsync(NodeStatus node, CancellationToken cancellationToken)
    {
        if (node.State != "up")
            return Missing($"It is {node.State}.");
        using var timeout = new CancellationTokenSource(AnswerLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return new(await ReadAsync(node.Name, either.Token), []);
        }
        catch (HoldfastException error)
        {
            return Missing(error.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Missing($"It did not answer within {AnswerLimit.TotalSeconds:0} s.");
        }

        UnfinishedRecoveryList Missing(string reason) =>
            new([], [$"Recoveries on node {node.Name} are not listed. {reason}"]);
    }
}
