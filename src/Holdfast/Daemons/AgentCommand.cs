using System.CommandLine;
using Holdfast.Cli.Client;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.Daemons;

/// <summary><c>holdfast agent</c>: the node's agent, started by the leash.</summary>
internal static class AgentCommand
{
    public static Verb Create()
    {
        var state = DaemonOptions.State(NodePaths.DefaultState);
        var development = new Option<bool>("--development") { Description = "Run without root or etcd, as 'holdfast dev' does." };
        var listen = Arguments.Text("--listen", $"Listen address for the console and REST API, such as {DoorAddress.Local}, or none. The default is $HOLDFAST_LISTEN, or port {DoorAddress.DefaultPort} on all addresses.", "ADDRESS");
        return new Verb("agent", "Run this node's agent (internal; started by the leash).", "holdfast agent --state /var/lib/holdfast --run-dir /run/holdfast") { state, development, listen }
            .Does(async (run, cancellationToken) =>
            {
                Prerequisites.Require(run.Get(development), run.Surroundings.Environment);
                var folder = run.Get(state) ?? run.Surroundings.Environment("HOLDFAST_STATE") ?? NodePaths.DefaultState;
                return await AgentEntry.RunAsync(Path.GetFullPath(folder), run.Socket.RunDirectory, run.Get(development), run.Get(listen) ?? run.Surroundings.Environment("HOLDFAST_LISTEN"), cancellationToken);
            });
    }
}
