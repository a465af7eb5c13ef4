using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster token</c></summary>
internal static class TokenCommand
{
    public static Verb Create()
    {
        var lifetime = new DurationOption("--lifetime", "Token lifetime, 1m to 7d.", TimeSpan.FromHours(1));
        var list = new Option<bool>("--list") { Description = "List the tokens that can still be used." };
        var revoke = Arguments.Text("--revoke", "Revoke an unused token, given whole or by its ID.", "TOKEN");
        return new Verb("token", "Create a single-use join token for a new node. It is shown only once.",
            "holdfast cluster token", "holdfast cluster token --lifetime 10m",
            "holdfast cluster token --revoke 3f9c2a71b0de") { lifetime, list, revoke }
            .Does(async (run, cancellationToken) =>
            {
                if (((Option[])[lifetime, list, revoke]).Count(run.Has) > 1)
                    throw new UsageException("option-conflict", "Use only one of --lifetime, --list and --revoke.");
                if (run.Get(list))
                {
                    await run.ShowAsync(ClusterApi.ListJoinTokens, all => Write(all, run.Report), cancellationToken);
                    return;
                }

                if (run.Get(revoke) is { } text)
                {
                    // Only the ID is sent, because the audit log has the request's path.
                    var call = ClusterApi.RevokeJoinToken.At(text.Trim().Split('.') is [_, var id, ..] ? id : text);
                    run.Report.Done(await run.Agent.CallAsync(call, cancellationToken));
                    return;
                }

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

    private static void Write(IReadOnlyList<JoinTokenInfo> tokens, Report report)
    {
        var table = new TextTable("ID", "EXPIRES");
        foreach (var token in tokens) table.Row(token.Id, Phrases.Instant(token.Expires));
        if (tokens.Count == 0) report.Line("No unused join tokens.");
        else table.Write(report.Out, report.Palette, report.Width);
    }
}
