using System.CommandLine;
using Holdfast.Cli.Clusters;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cluster;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role move</c></summary>
internal static class MoveCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        var to = Arguments.Text(
            "--to", "The target node. The default is the best eligible node. The owner takes a stuck move back.", "NODE"
        );
        var wait = Arguments.Wait();
        var timeout = Arguments.Timeout();
        var end = BusyDisks.Option();
        return new Verb("move",
            "Move a role to another node, stopping it first. For a replicated database, this is a switchover. "
                + "A virtual machine migrates live.",
            "holdfast role move web", "holdfast role move web --to b --wait")
            { role, to, wait, timeout, end }
            .Destructive((run, stop) => RolePreviews.MoveAsync(run.Agent, run.Get(role), NodeName.Normalize(run.Get(to)), stop))
            .Does((run, cancellationToken) => RunAsync(
                run, run.Get(role), NodeName.Normalize(run.Get(to)), run.Get(wait) ? run.Get(timeout) : null,
                cancellationToken, end));
    }

    /// <param name="wait">How long to wait until it is online there; null not to wait.</param>
    public static async Task RunAsync(
        Invocation run, string name, string? target, TimeSpan? wait, CancellationToken cancellationToken,
        Option<bool>? end = null)
    {
        var present = wait is not null ? (await run.Agent.CallAsync(RoleApi.Get.At(name), cancellationToken)).Summary : null;
        var before = present is null ? default : Epoch.Parse(present.Epoch);
        var database = present?.Health is not null ? await SwitchoverNotes.FindDatabaseAsync(run, name, cancellationToken) : null;
        // The first watch compiles code here and in the agent. That must not compete with the move for the processor.
        if (wait is not null) await StatusStream.FirstAsync(run, cancellationToken);
        var done = await BusyDisks.CallAsync(
            run, end, RoleApi.Move.At(name), move => run.Agent.CallAsync(move, new(target), cancellationToken));
        RoleSummary? last = null;
        if (wait is { } limit) await RoleWait.UntilAsync(run, [name], done.Message, limit, r => HasMoved(last = r, before, target), before, cancellationToken, r => MigrationFailure(r, present!) ?? Missed(r, before, target));
        var notes = database is null ? "" : await SwitchoverNotes.DescribeAsync(run, database, cancellationToken);
        run.Report.Done(last is { Health: not null } ? new Done($"The primary of database {name} is now {last.Owner}.{notes} Check its standbys with: holdfast database status {name}")
            : last is null ? done : new Done($"Role {name} is online on {last.Owner}."));
    }

    // The epoch, not the owner, shows that it moved when nobody said where to; a role already there needs no move.
    private static bool HasMoved(RoleSummary? role, Epoch before, string? target) =>
        role is { State: "online" } && (target is null ? Epoch.Parse(role.Epoch) > before : role.Owner == target);

    private static HoldfastException? MigrationFailure(RoleSummary role, RoleSummary before) =>
        role.Migration is { Stage: MigrationStage.Failed } failed && failed.Id != before.Migration?.Id
            ? new(ErrorKind.Conflict, "role.migration-failed", $"The live migration of role '{role.Name}' to {failed.Target} failed: {failed.Error}. It stays on {role.Owner}.",
                "Fix the cause and move it again, or set 'migration: restart' to move it with a restart.")
            : null;

    // Placed by hand, it stays where it came online: the planner does not take it to the target later.
    private static HoldfastException? Missed(RoleSummary role, Epoch before, string? target) =>
        role is { State: "online", Owner: { } owner } && target is not null && owner != target && Epoch.Parse(role.Epoch) > before
            ? new(ErrorKind.Conflict, "role.elsewhere", $"Role '{role.Name}' came online on {owner}, epoch {role.Epoch}, instead of {target}: {role.Because}",
                $"'holdfast role explain {role.Name}' shows why; move it again when {target} can take it.")
            : RoleWatch.Overruled(role, DesiredState.Online);
}
