using Holdfast.Cli.CommandLine;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Daemons;

/// <summary><c>holdfast management</c>: the management service, started as the resource of role <c>management</c>.</summary>
internal static class ManagementCommand
{
    public static Verb Create()
    {
        var state = DaemonOptions.State(NodePaths.DefaultState);
        var database = Arguments.Text("--database-file", "A file containing the URL of the history database, postgres://USER:PASSWORD@HOST/DATABASE. The default is SQLite in the state directory.", "FILE");
        return new Verb("management", "Run the management service (internal; started by the role 'management').", "holdfast management --state /var/lib/holdfast --run-dir /run/holdfast") { state, database }
            .Does((run, cancellationToken) =>
            {
                var environment = run.Surroundings.Environment;
                if (environment("HOLDFAST_EPOCH") is not { } epoch || environment("HOLDFAST_NODE") is not { } node)
                    throw new HoldfastException(ErrorKind.Invalid, "management.not-a-role", "The management service cannot be started directly; it runs as the role 'management'.", "holdfast role start management");
                var folder = Path.GetFullPath(run.Get(state) ?? environment("HOLDFAST_STATE") ?? NodePaths.DefaultState);
                return ManagementEntry.RunAsync(folder, run.Socket.RunDirectory, epoch, node, run.Get(database), run.Surroundings.Time, cancellationToken);
            });
    }
}
