using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster token</c></summary>
internal static class TokenCommand
{
    public static Verb Create()
    {
        var lifetime = new DurationOption("--lifetime", "Token lifetime, 1m to 7d.", TimeSpan.FromHours(1));
        return new Verb("token", "Create a single-use join token for a new node. It is shown only once.", "holdfast cluster token", "holdfast cluster token --lifetime 10m") { lifetime }
            .Does(async (run, cancellationToken) =>
            {
                var seconds = run.Get(lifetime).TotalSeconds;
                if (seconds is < 60 or > 604_800) throw new UsageException("lifetime", $"A token lifetime of {Durations.Format(run.Get(lifetime))} is out of range.", "Choose from 1m to 7d.");

                var token = await run.Agent.CallAsync(ClusterApi.CreateJoinToken, new TokenRequest((int)seconds), cancellationToken);
                run.Report.Result(token, made =>
                {
                    run.Report.Line(made.Token);
                    run.Report.Line();
                    run.Report.Line($"The token is valid for one node until {Phrases.Instant(made.Expires)}. On that node, run:");
                    run.Report.Line($"  holdfast node join --token {made.Token} --address NODE-ADDRESS");
                });
            });
    }
}
