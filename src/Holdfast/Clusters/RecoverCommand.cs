using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster recover</c>: the majority of the voters is gone for good.</summary>
internal static class RecoverCommand
{
    public static Verb Create()
    {
        var yes = Confirmation.Option();
        return new Verb("recover", "Recover from permanent quorum loss using this voter's copy of the cluster store. Changes that only the lost voters had are lost.",
            "holdfast cluster recover", "holdfast cluster recover --yes") { yes }
            .Does(async (run, cancellationToken) =>
            {
                Confirmation.Ask(run, yes, "All other voters will be evicted. They must stay powered off until their state directories are cleared, or they could form a second cluster (split brain). Are they powered off?");
                await ProgressView.FollowAsync(run.Report, "Recovering…", run.Agent.FollowAsync(AgentApi.Recover, cancellationToken), cancellationToken);
            });
    }
}
