using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Voting;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster voters</c></summary>
internal static class VotersCommand
{
    public static Verb Create()
    {
        var count = new Argument<string?>("COUNT")
        {
            Description = "auto (three, or five from five eligible nodes on), 3, 5 or 7.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var after = new DurationOption(
            "--replace-after",
            "How long a voter must be down before a spare takes its vote, from 1m to 30d.",
            VoterPolicy.Default.ReplaceAfter
        );
        return new Verb(
            "voters",
            "Show or set the number of voters. The cluster chooses the nodes, and changes one at a time.",
            "holdfast cluster voters",
            "holdfast cluster voters 3",
            "holdfast cluster voters auto --replace-after 1h"
        )
        {
            count,
            after,
        }.Does(
            async (run, cancellationToken) =>
            {
                var request = new VotersRequest(run.Get(count), run.Has(after) ? run.Get(after).TotalSeconds : null);
                if (request == new VotersRequest())
                    await run.ShowAsync(ClusterApi.Get, status => Write(status, run), cancellationToken);
                else
                    run.Report.Done(await run.Agent.CallAsync(ClusterApi.SetVoters, request, cancellationToken));
            }
        );
    }

    public static string Summary(QuorumStatus quorum) =>
        $"Voters: {quorum.Working} of {quorum.Voters} working; the cluster survives "
        + (
            quorum.FailuresTolerated is > 0 and var count
                ? Phrases.Count(count, "failure.", "failures.")
                : "no failure."
        );

    private static void Write(ClusterStatus status, Invocation run)
    {
        if (status.Quorum is not { } quorum)
        {
            run.Report.Line("This cluster reports no voters: it does not use etcd, or its agent is older.");
            return;
        }

        var voters = status.Nodes.Where(node => node.Voter).Select(node => node.Name);
        run.Report.Line(
            status.Store == "no-quorum" ? "Quorum is lost. This is the last known state." : Summary(quorum)
        );
        run.Report.Line($"Voting: {string.Join(", ", voters)}");
        run.Report.Line($"Spares: {Phrases.OrNothing(string.Join(", ", quorum.Spares))}");
        run.Report.Line($"Setting: {quorum.Setting} (aiming for {quorum.Target})");
        run.Report.Line($"Replace after: {Durations.Format(TimeSpan.FromSeconds(quorum.ReplaceAfterSeconds))}");
        foreach (var note in quorum.Obstacles.Append(quorum.Advice).OfType<string>().Distinct())
            run.Report.Line(note);
    }
}
