using System.Text;
using Holdfast.Contracts.Fleet;
using static Holdfast.Management.Api.MetricsText;

namespace Holdfast.Management.Fleet;

/// <summary>The Prometheus metrics of the fleet. No label holds text that a machine chose.</summary>
internal static class FleetMetrics
{
    public static void Write(StringBuilder text, FleetView? fleet)
    {
        if (fleet is not { Exists: true })
            return;
        Write("server_up", "Whether the fleet server answers.", [("", fleet.Server is null ? 0 : 1)]);
        if (fleet.Server is not { } server)
            return;

        Write("server_free_bytes", "Free space for the vaults of fleet machines.", [("", server.FreeBytes)]);
        Write(
            "machines",
            "Fleet machines by state.",
            from state in Enum.GetValues<FleetMachineState>()
            select (
                $"state=\"{state.ToString().ToLowerInvariant()}\"",
                (double?)fleet.Machines.Count(machine => machine.State == state)
            )
        );
        PerMachine("vault_bytes", "Size of a machine's vault.", machine => machine.VaultBytes);
        PerMachine("errors", "Current errors of a machine.", machine => machine.Errors.Count);
        PerMachine("last_contact_timestamp_seconds", "Time of a machine's last contact.", machine =>
            machine.LastContact?.ToUnixTimeSeconds()
        );
        PerJob("last_backup_timestamp_seconds", "Start of the last complete backup; 0 if there is none.", job =>
            job.LastBackup?.ToUnixTimeSeconds() ?? 0
        );
        PerJob("rpo_met", "Whether the RPO of a machine's job is met; absent without an RPO.", job =>
            job.RpoMet is { } isMet ? Convert.ToInt32(isMet) : null
        );

        void PerMachine(string name, string help, Func<FleetMachine, double?> value) =>
            Write(name, help, fleet.Machines.Select(machine => (LabelOf(machine), value(machine))));

        // The label job belongs to Prometheus.
        void PerJob(string name, string help, Func<FleetJobStatus, double?> value) =>
            Write(
                name,
                help,
                from machine in fleet.Expected
                from job in machine.Jobs
                select ($"{LabelOf(machine)},policy=\"{Label(job.Policy)}\",backup=\"{Label(job.Job)}\"", value(job))
            );

        void Write(string name, string help, IEnumerable<(string Labels, double? Value)> samples) =>
            Family(
                text,
                $"holdfast_fleet_{name}",
                help,
                from sample in samples
                where sample.Value is not null
                select (sample.Labels, sample.Value!.Value)
            );
    }

    private static string LabelOf(FleetMachine machine) => $"machine=\"{Label(machine.Name)}\"";
}
