using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role failback</c></summary>
internal static class FailbackCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        var no = new Option<bool>("--no") { Description = "Decline the failback. The role stays on its node, and you are not asked again until its owner changes." };
        var end = BusyDisks.Option();
        return new Verb("failback", "Move a role back to a preferred node now, regardless of its failback policy.",
            "holdfast role failback web", "holdfast role failback web --no")
            { role, no, end }
            .Destructive((run, stop) => RolePreviews.FailbackAsync(run.Agent, run.Get(role), run.Get(no), stop))
            .Does(async (run, cancellationToken) => run.Report.Done(await BusyDisks.CallAsync(
                run, run.Get(no) ? null : end, (run.Get(no) ? RoleApi.Stay : RoleApi.Failback).At(run.Get(role)),
                call => run.Agent.CallAsync(call, cancellationToken))));
    }
}
