using Holdfast.Cli.Clusters;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Declarations;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role …</c></summary>
internal static class RoleCommands
{
    public static VerbGroup Create() => new("role", "Create, move, start and stop roles. A role is a group of resources that fail over together.", "holdfast role list", "holdfast role explain web")
    {
        CreateRoleCommand.Create(),
        List(),
        ShowRoleCommand.Create(),
        MoveCommand.Create(),
        FailbackCommand.Create(),
        StartOrStop("start", () => RoleApi.Start, "Bring a role online, including one that exceeded its failover limit.", DesiredState.Online, role => role?.State == "online"),
        StartOrStop("stop", () => RoleApi.Stop, "Take a role offline and keep it offline.", DesiredState.Offline, role => role is { State: "offline" } or { Phase: PlacementPhase.Failed }),
        MaintenanceCommand.CreateForRole(),
        ExplainCommand.Create(),
        StandbyCommand.Create(),
        DeleteCommand.CreateForRole(),
    };

    private static Verb List() => new Verb("list", "List the roles.", "holdfast role list", "holdfast role list --json")
        .Does((run, cancellationToken) => run.ShowAsync(RoleApi.List, async roles =>
        {
            static bool IsPlacedJob(RoleSummary role) => role.State == "online" && StatusText.IsJob(role);
            var jobs = roles.Any(IsPlacedJob) ? await run.Agent.CallAsync(JobApi.List, cancellationToken) : [];
            var all = roles.LeftJoin(jobs, role => IsPlacedJob(role) ? role.Name : "", job => job.Name, JobText.AsRole)
                .ToList();
            if (all.Count == 0) run.Report.Line("No roles yet. Create one: holdfast role create NAME --process COMMAND");
            else StatusText.RoleTable(all).Write(run.Report.Out, run.Report.Palette, run.Report.Width);
        }, cancellationToken));

    private static Verb StartOrStop(string act, Func<Contract<Done>> contract, string description, DesiredState wanted, Func<RoleSummary?, bool> reached)
    {
        var role = Arguments.Role();
        var wait = Arguments.Wait();
        var timeout = Arguments.Timeout();
        var verb = new Verb(act, description, $"holdfast role {act} web", $"holdfast role {act} web --wait --timeout 30s") { role, wait, timeout };
        if (wanted == DesiredState.Offline) verb.Destructive((run, stop) => RolePreviews.StopAsync(run.Agent, run.Get(role), stop));
        return verb
            .Does(async (run, cancellationToken) =>
            {
                var name = run.Get(role);
                Epoch? before = run.Get(wait) ? Epoch.Parse((await run.Agent.CallAsync(RoleApi.Get.At(name), cancellationToken)).Summary.Epoch) : null;
                var done = await run.Agent.CallAsync(contract().At(name), cancellationToken);
                if (run.Get(wait)) await RoleWait.UntilAsync(run, [name], done.Message, run.Get(timeout), reached, before, cancellationToken, r => RoleWatch.Overruled(r, wanted));
                run.Report.Done(done);
            });
    }
}
