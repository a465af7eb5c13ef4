using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster move-store</c>: a cluster of one machine becomes one that others can join.</summary>
internal static class MoveStoreCommand
{
    public static Verb Create()
    {
        var address = Arguments.Text("--address", "The address at which the other nodes will reach this one.", "ADDRESS");
        var store = Arguments.Text("--store", "A PostgreSQL database to move to instead of etcd on this node; '-' reads it from standard input.", "ADDRESS");
        var yes = Confirmation.Option();
        return new Verb("move-store", "Migrate a single-node cluster from its embedded store to etcd or PostgreSQL so that other nodes can join. Restarts all roles.",
            "holdfast cluster move-store --address 10.0.0.11", "holdfast cluster move-store --address 10.0.0.11 --store - --yes < database-address") { address, store, yes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var database = run.Get(store) == "-" ? (await run.Surroundings.In.ReadLineAsync(cancellationToken))?.Trim() ?? "" : run.Get(store);
                var request = new MoveStoreRequest(run.Get(address) ?? throw Arguments.AddressMissing(), database);
                if (run.IsDryRun)
                {
                    DryRun.Show(run, await ClusterPreviews.MoveStoreAsync(run.Agent, request, cancellationToken));
                    return;
                }

                Confirmation.Ask(run, yes, "All roles will restart. Move the cluster store now?");
                await ProgressView.FollowAsync(run.Report, "Moving the store…", run.Agent.FollowAsync(AgentApi.MoveStore, request, cancellationToken), cancellationToken);
                await AgentRestart.WaitAsync(run.Agent, run.Surroundings.Time, cancellationToken);
            });
    }
}
