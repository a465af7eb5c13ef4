using Holdfast.Cli.Clusters;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Roles;
using Holdfast.Cli.Upgrades;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Nodes;

/// <summary><c>holdfast node …</c></summary>
internal static class NodeCommands
{
    public static VerbGroup Create() => new("node", "Add, list, configure, drain and remove nodes.", "holdfast node list", "holdfast node drain b")
    {
        DeployCommand.Create(),
        JoinCommand.Create(),
        List(),
        NodeSettingsCommands.Show(),
        NodeSettingsCommands.Set(),
        TestNodeCommand.Create(),
        Act("pause", () => NodesApi.Pause, "Stop placing roles on a node. Its current roles keep running."),
        Act("resume", () => NodesApi.Resume, "Allow roles on a paused, drained or quarantined node again."),
        Act("drain", () => NodesApi.Drain, "Move all roles off a node and place no new ones there, for example before maintenance.", preview: NodePreviews.DrainAsync),
        UpgradeCommands.ForNode(),
        Act("evict", () => NodesApi.Evict,
            "Permanently remove a node from the cluster. A voter first passes its vote to a spare, if there is one.",
            "Evict {0}? Its roles will fail over, and it must join again to return.", NodePreviews.EvictAsync),
        Act("revoke", () => NodesApi.Revoke,
            "Evict a compromised node, rotate the cluster key, and replace Holdfast's passwords in databases.",
            "Revoke {0}? Its roles will fail over, secrets will be re-encrypted with a new key, and it must join again "
            + "to return. Clients of holdfast_admin in replicated databases will need the new password.",
            NodePreviews.RevokeAsync),
        RenewCertificateCommand.Create(),
        Act("confirm-down", () => NodesApi.ConfirmDown, "Confirm that a node is powered off (manual fencing), so that other nodes can take over its disks.",
            "Is {0} powered off? If it is still running, taking over its disks can corrupt them.", NodePreviews.ConfirmDownAsync),
    };

    private static Verb List() => new Verb("list", "List the nodes.", "holdfast node list")
        .Does((run, cancellationToken) => run.ShowAsync(NodesApi.List,
            all => StatusText.NodeTable(all).Write(run.Report.Out, run.Report.Palette, run.Report.Width), cancellationToken));

    private static Verb Act(string act, Func<Contract<Done>> contract, string description, string? question = null, Func<NodeApiClient, string, CancellationToken, Task<string[]>>? preview = null)
    {
        var node = Arguments.Node();
        var yes = Confirmation.Option();
        var verb = new Verb(act, description, $"holdfast node {act} b") { node };
        if (question is not null) verb.Add(yes);
        var end = act == "drain" ? BusyDisks.Option() : null;
        if (end is not null) verb.Add(end);
        if (preview is not null) verb.Destructive((run, stop) => preview(run.Agent, run.Get(node), stop));
        return verb.Does(async (run, cancellationToken) =>
        {
            if (question is not null) Confirmation.Ask(run, yes, string.Format(null, question, run.Get(node)));
            run.Report.Done(await BusyDisks.CallAsync(
                run, end, contract().At(run.Get(node)), call => run.Agent.CallAsync(call, cancellationToken)));
        });
    }
}
