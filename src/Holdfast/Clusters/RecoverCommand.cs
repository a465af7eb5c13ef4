using System.Text;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster recover</c>: the majority of the voters is gone for good.</summary>
internal static class RecoverCommand
{
    public static Verb Create()
    {
        var yes = Confirmation.Option();
        var from = Arguments.Text("--from", "Use this configuration backup instead, if no voter has an intact copy. "
            + "This also works on a member that does not vote.", "FILE");
        var key = Arguments.Text("--cluster-key", "With --from: the backup's cluster.key, if it is not this node's.", "FILE");
        var replacements = Arguments.Text("--replacements", "With --from: lines of NODE TOKEN, which 'holdfast recover site' writes.", "FILE");
        replacements.Hidden = true;
        return new Verb("recover", "Regain lost quorum only; for lost disks or nodes, see 'holdfast recover'. Uses this voter's copy of the cluster store. Changes that only the lost voters had are lost.",
            "holdfast cluster recover", "holdfast cluster recover --yes", "holdfast cluster recover --from office.backup") { from, key, replacements, yes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                if (new[] { key, replacements }.FirstOrDefault(run.Has) is { } dependent && !run.Has(from))
                    throw new UsageException("key-without-from", $"{dependent.Name} applies only to --from.", "Add --from FILE.");
                var request = run.Get(from) is { } file ? new RestoreQuorumRequest(RestoreCommand.Read(file), RestoreCommand.KeyOf(run.Get(key)), ReadReplacements(run.Get(replacements))) : null;
                if (run.IsDryRun)
                {
                    DryRun.Show(
                        run, await ClusterPreviews.RecoverAsync(run.Agent, run.Get(from), request, cancellationToken));
                    return;
                }

                Confirmation.Ask(
                    run,
                    yes,
                    "All other voters will be evicted. They must stay powered off until their state directories are "
                        + "moved aside, or they could form a second cluster (split brain). Are they powered off?");
                if (request is not null)
                {
                    run.Agent.AnswerLimit = NodeApiClient.QuorumRecoveryLimit;
                    run.Report.Done(await run.Agent.CallAsync(DisasterRecoveryApi.RestoreQuorum, request, cancellationToken));
                }
                else
                {
                    await ProgressView.FollowAsync(run.Report, "Recovering…", run.Agent.FollowAsync(AgentApi.Recover, cancellationToken), cancellationToken);
                }

                await AgentRestart.WaitAsync(run.Agent, run.Surroundings.Time, cancellationToken);
            });
    }

    // The agent validates the names and the tokens.
    private static Dictionary<string, string> ReadReplacements(string? file)
    {
        Dictionary<string, string> tokens = [];
        var text = file is null ? "" : Encoding.UTF8.GetString(RestoreCommand.Read(file));
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var words = line.Split(' ', 2);
            tokens[words[0]] = words[^1];
        }

        return tokens;
    }
}
