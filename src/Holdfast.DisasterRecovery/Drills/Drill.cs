using System.Globalization;
using System.Text.Json;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Recoveries;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Linux.Processes;

namespace Holdfast.DisasterRecovery.Drills;

/// <summary>Runs <c>DrillCommand</c> in its own namespaces, saves the report and deletes the rest (ADR 93).</summary>
/// <param name="appliance">The temporary appliance, whose directory is below the real one's.</param>
internal sealed class Drill(RecoveryPlan plan, Appliance appliance)
{
    // This shell is process 1, so the virtual machines and targets end with it. The new directories in /run hide the real
    // agent and the real recoveries, which have the same names.
    private const string Stage = $"""
        holdfast=$1 work=$2 address=$3 vault=$4 password=$5 node=$6 sockets=$7
        mount -t sysfs sysfs /sys
        mount --bind -o ro "$vault" "$vault"
        mkdir -p "$HOLDFAST_RUN" "$HOLDFAST_STATE"
        mkdir -p -m 700 "$sockets"
        mount -t tmpfs tmpfs "$HOLDFAST_RUN"
        mount -t tmpfs -o mode=700 tmpfs "$sockets"
        ip link set lo up
        ip link add {DrillPlanner.Bridge} up address 02:00:00:00:00:01 type bridge
        ip address add "$address" dev {DrillPlanner.Bridge}
        case $address in *:*) family=-6 ;; *) family=-4 ;; esac
        ip $family route add default dev {DrillPlanner.Bridge}
        "$holdfast-leash" --state "$HOLDFAST_STATE" --run "$HOLDFAST_RUN" --no-standby-agent -- \
          "$holdfast" agent --state "$HOLDFAST_STATE" --run-dir "$HOLDFAST_RUN" >"$work/agent.log" 2>&1 &
        until test -S "$HOLDFAST_RUN/agent.sock"; do
          kill -0 $! 2>/dev/null || exec tail -n 1 "$work/agent.log"
          sleep 0.1
        done
        "$holdfast" cluster create drill --node "$node" --single-node --no-management --profile wan >/dev/null
        "$holdfast" recover run-drill "$work" --vault "$vault" --password-file "$password"
        exit
        """;

    public static string PlanFile(string directory) => Path.Join(directory, "plan.json");

    public static string ReportFile(string directory) => Path.Join(directory, "report.json");

    public async Task RunAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var (work, started) = (appliance.Directory, context.Time.GetUtcNow());
        var saved = Path.Join(
            Path.GetDirectoryName(work),
            $"{plan.Cluster}-{started.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture)}.json"
        );
        DrillReport report;
        try
        {
            StandInFiles.Access(work, Prepare);
            var lastLine = await RunIsolatedAsync(context, cancellationToken);
            report = StandInFiles.Access(work, () =>
                Save(saved, DrillReport.Of(plan, started, [], $"The drill ended early: {lastLine}"))
            );
        }
        finally
        {
            StandInFiles.Delete(work);
        }

        foreach (var line in report.Lines().Append($"The report is {saved}. The drill's copies were deleted."))
            context.Say(line);
        if (!report.Passed)
        {
            var offline = report.Roles.Where(role => role.Problem is not null).Select(role => role.Role);
            var cause = report.Error ?? $"These roles did not come online: {string.Join(", ", offline)}.";
            throw new HoldfastException(
                ErrorKind.Conflict,
                "drill.failed",
                $"The drill failed. {cause}",
                $"See {saved}."
            );
        }
    }

    private bool Prepare()
    {
        ApplianceSecrets.CreateDirectory(Path.GetDirectoryName(appliance.Directory)!);
        StandInFiles.Delete(appliance.Directory); // After a kill.
        ApplianceSecrets.CreateDirectory(appliance.Directory);
        ApplianceSecrets.Write(
            PlanFile(appliance.Directory),
            JsonSerializer.Serialize(plan, DisasterRecoveryJson.Default.RecoveryPlan)
        );
        return true;
    }

    private DrillReport Save(string file, DrillReport ifMissing)
    {
        var written = ReportFile(appliance.Directory);
        var report = File.Exists(written)
            ? VersionedJson.Read(File.ReadAllBytes(written), DrillReport.CurrentVersion, DrillJson.Default.DrillReport)
            : ifMissing;
        ApplianceSecrets.Write(file, JsonSerializer.Serialize(report, DrillJson.Default.DrillReport));
        return report;
    }

    private async Task<string?> RunIsolatedAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        string[] arguments =
        [
            .. "--net --mount --ipc --pid --fork --kill-child --mount-proc -- sh -euc".Split(' '),
            Stage,
            "drill",
            Environment.ProcessPath!,
            appliance.Directory,
            appliance.Address,
            context.VaultLocation,
            plan.Parameters[StoragePlanner.PasswordParameter],
            appliance.Node,
            RecoveryControl.In(AgentSocket.DefaultRunDirectory).SocketDirectory,
        ];

        // Through a pipe, so that the private keys are in no file, argument or variable.
        var keys = context.RecoveryKeys.ExportUsed();
        var spec = new ProcessSpec("unshare", arguments)
        {
            InheritEnvironment = false,
            Environment = new Dictionary<string, string?>
            {
                ["PATH"] = ProcessSpec.SystemPath,
                ["HOLDFAST_RUN"] = AgentSocket.DefaultRunDirectory,
                ["HOLDFAST_STATE"] = Path.Join(appliance.Directory, "state"),
                [RecoveryKeyOption.Variable] = keys.Length > 0 ? "/dev/stdin" : null,
            },
        };
        string? lastLine = null;
        using var child = ChildProcess.StartTethered(spec);
        var output = child.ReadLinesAsync(Show);
        try
        {
            SendKeys();
            await child.WaitForExitAsync(cancellationToken);
        }
        finally
        {
            child.Kill();
            await output;
        }

        return lastLine;

        void SendKeys()
        {
            try
            {
                using var input = child.StandardInput;
                input.Write(keys);
            }
            catch (IOException)
            {
                // The child has ended already, and its last line says why.
            }
        }

        void Show(string line)
        {
            // Each reader of the read-only vault warns that it has no lock or pin, but this process holds both.
            lastLine = line;
            if (!line.Contains(Path.Join(context.VaultLocation, "locks"), StringComparison.Ordinal))
                context.Say($"  {line}");
        }
    }
}
