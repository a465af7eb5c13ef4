using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role maintenance</c> and <c>holdfast cluster maintenance</c></summary>
internal static class MaintenanceCommand
{
    public static Verb CreateForRole() => Create(Arguments.Role(), "Put a role in maintenance mode. It is still monitored, but not restarted or failed over.", "holdfast role maintenance web", "new disk");

    public static Verb CreateForCluster() => Create(null, "Put the cluster in maintenance mode. Roles are still monitored, but not restarted or failed over.", "holdfast cluster maintenance", "switch firmware");

    private static Verb Create(Argument<string>? role, string description, string example, string why)
    {
        var time = new DurationOption("--for", "Duration, from 1m to 30d. Maintenance ends automatically afterwards.", TimeSpan.FromHours(1));
        var reason = Arguments.Text("--reason", "A reason to show in status output.", "TEXT");
        var end = new Option<bool>("--end") { Description = "End maintenance mode now." };
        var verb = new Verb("maintenance", description, $"{example} --for 2h --reason \"{why}\"", $"{example} --end") { time, reason, end };
        if (role is not null) verb.Add(role);
        return verb.Does(async (run, cancellationToken) =>
        {
            if (run.Get(end) && (run.Has(time) || run.Has(reason))) throw new UsageException("option-conflict", "--end cannot be used with --for or --reason.", "Remove --for and --reason.");
            var (start, stop) = role is null ? (ClusterApi.StartMaintenance, ClusterApi.EndMaintenance) : (RoleApi.StartMaintenance.At(run.Get(role)), RoleApi.EndMaintenance.At(run.Get(role)));
            run.Report.Done(run.Get(end)
                ? await run.Agent.CallAsync(stop, cancellationToken)
                : await run.Agent.CallAsync(start, new MaintenanceRequest(run.Get(time).TotalSeconds, run.Get(reason)), cancellationToken));
        });
    }
}
