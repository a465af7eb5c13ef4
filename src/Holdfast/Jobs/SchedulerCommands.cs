using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Jobs;

/// <summary><c>holdfast scheduler …</c></summary>
internal static class SchedulerCommands
{
    public static VerbGroup Create() => new("scheduler", "List, stop and start the nodes' job schedulers.", "holdfast scheduler list", "holdfast scheduler stop b --reason \"new disks\"")
    {
        List(),
        Stop(),
        Start(),
    };

    private static Verb List() => new Verb("list", "List each node's scheduler, its jobs and their next run times.", "holdfast scheduler list", "holdfast scheduler list --json")
        .Does((run, cancellationToken) => run.ShowAsync(JobApi.ListSchedulers, all => JobText.WriteSchedulers(all, run.Report), cancellationToken));

    private static Verb Stop()
    {
        var node = Arguments.Node();
        var reason = Arguments.Text("--reason", "A reason to show in status output.", "TEXT");
        return new Verb("stop", "Stop scheduling jobs on a node. Its jobs move to other eligible nodes and resume there. The setting survives restarts.", "holdfast scheduler stop b --reason \"new disks\"") { node, reason }
            .Destructive((run, stop) => JobPreviews.StopSchedulerAsync(run.Agent, run.Get(node), stop))
            .Does(async (run, cancellationToken) => run.Report.Done(await run.Agent.CallAsync(JobApi.StopScheduler.At(run.Get(node)), new SchedulerStopRequest(run.Get(reason)), cancellationToken)));
    }

    private static Verb Start()
    {
        var node = Arguments.Node();
        return new Verb("start", "Resume scheduling jobs on a node.", "holdfast scheduler start b") { node }
            .Does(async (run, cancellationToken) => run.Report.Done(await run.Agent.CallAsync(JobApi.StartScheduler.At(run.Get(node)), cancellationToken)));
    }
}
