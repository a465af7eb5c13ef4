using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Upgrades;

/// <summary><c>holdfast cluster upgrade</c> and <c>holdfast node upgrade NODE</c>: after the new build was installed on the nodes.</summary>
internal static class UpgradeCommands
{
    public static Verb ForCluster()
    {
        var check = new Option<bool>("--check") { Description = "Only show each node's running and installed versions, as --dry-run does." };
        var finish = new Option<bool>("--finish") { Description = "After upgrading, switch to the newest record format. This cannot be undone and prevents a downgrade." };
        var keepOpen = Arguments.List("--keep-open",
            "With --finish: the roles whose servers stay open to clients without credentials.", "ROLES");
        return new Verb("upgrade", "Run a rolling upgrade to the installed version. Drains, restarts and checks one node at a time, starting with nodes that own no roles. If interrupted, run it again to resume.",
            "holdfast cluster upgrade --check", "holdfast cluster upgrade", "holdfast cluster upgrade --finish")
            { check, finish, keepOpen }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                if (run.Get(check) && run.Get(finish)) throw new UsageException("check-and-finish", "--check and --finish cannot be used together.", "Give one of them.");
                if (run.Has(keepOpen) && !run.Get(finish))
                    throw new UsageException("option-missing", "--keep-open needs --finish.", "Add --finish.");
                if (run.Get(check) || run.IsDryRun)
                    await run.ShowAsync(UpgradeApi.Get.With("blockers", true),
                        status => Write(status, run.Get(finish), run.Report), cancellationToken);
                else
                    await WalkAsync(run, UpgradeApi.Run.With("finish", run.Get(finish))
                        .With("keepOpen", run.Has(keepOpen) ? string.Join(',', run.Get(keepOpen)) : null),
                        cancellationToken);
            });
    }

    public static Verb ForNode()
    {
        var node = Arguments.Node();
        return new Verb("upgrade", "Upgrade one node to the installed version: drain it, restart it and run health checks.", "holdfast node upgrade b") { node }
            .Destructive((run, stop) => NodePreviews.UpgradeAsync(run.Agent, run.Get(node), stop))
            .Does((run, cancellationToken) =>
                WalkAsync(run, UpgradeApi.Run.With("node", run.Get(node)), cancellationToken));
    }

    private static Task WalkAsync(
        Invocation run, Contract<IAsyncEnumerable<ProgressLine>> call, CancellationToken stop)
    {
        var time = run.Surroundings.Time;
        var lines = RestartPatience.FollowAsync(run.Agent, () => run.Agent.FollowAsync(call, stop), time, stop);
        return ProgressView.FollowAsync(run.Report, "Upgrading…", lines, stop);
    }

    private static void Write(UpgradeStatus status, bool finish, Report report)
    {
        var table = new TextTable("NODE", "AGENT", "LEASH", "INSTALLED", "READS FORMAT");
        foreach (var node in status.Nodes) table.Row(node.Node, node.Agent ?? "not responding", node.Leash ?? "-", node.Installed ?? "-", node.Format is { } format ? $"up to {format}" : "-");
        table.Write(report.Out, report.Palette, report.Width);
        report.Line();
        report.Line(status.Newest > status.Format ? $"The cluster uses record format {status.Format}; this build reads up to {status.Newest}." : $"The cluster uses record format {status.Format}.");
        if (status.Blockers is [_, ..] blockers)
            report.Line($"Before --finish:{string.Concat(blockers.Select(blocker => $"\n  {blocker}"))}");
        if (finish && status.Newest > status.Format) report.Line($"Would switch to record format {status.Newest}, which prevents a downgrade.");
    }
}
