using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Drills;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.Protection.Machines;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover run-drill</c>: the steps of a site recovery, inside the namespaces of a drill.</summary>
internal static class DrillCommand
{
    public static Verb Create()
    {
        var shared = new RecoverOptions();
        var directory = new Argument<string>("DIR") { Description = "The drill's directory." };
        var verb = new Verb(
            "run-drill",
            "Run a prepared drill. Use 'recover site --drill' instead.",
            "holdfast recover run-drill --help"
        )
        {
            directory,
        };
        verb.Hidden = true;
        return shared
            .AddTo(verb)
            .Does(
                async (run, stop) =>
                {
                    RequireIsolation();
                    var json = await File.ReadAllBytesAsync(Drill.PlanFile(run.Get(directory)), stop);
                    var plan = JsonSerializer.Deserialize(json, DisasterRecoveryJson.Default.RecoveryPlan)!;
                    await shared.UseAsync(run, RunAndSaveAsync, stop, DrillPlanner.ApplianceOf(plan));

                    async Task RunAndSaveAsync(DisasterRecoveryContext context) =>
                        ApplianceSecrets.Write(
                            Drill.ReportFile(run.Get(directory)),
                            JsonSerializer.Serialize(await RunAsync(context, plan, stop), DrillJson.Default.DrillReport)
                        );
                }
            );
    }

    // The steps evict nodes and change disks, so they must never reach the real cluster.
    private static void RequireIsolation()
    {
        var names = MachineProbe.Interfaces().Select(one => one.Name).ToList();
        if (
            !names.Contains(DrillPlanner.Bridge)
            || File.ReadAllText("/proc/1/cmdline").Split('\0') is not ["sh", "-euc", _, "drill", ..]
        )
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "drill.not-isolated",
                "This command runs only inside a drill.",
                "Use 'holdfast recover site --drill'."
            );
        }
    }

    private static async Task<DrillReport> RunAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        var (started, timestamp) = (context.Time.GetUtcNow(), context.Time.GetTimestamp());
        try
        {
            foreach (var step in new SiteSteps(plan).All())
            {
                context.Say(step.Description);
                await Retry.StepAsync(context, step, cancellationToken);
            }

            var roles = await RoleCheck.RunAsync(context, plan.ClusterId, timestamp, cancellationToken);
            return DrillReport.Of(plan, started, roles, null);
        }
        catch (HoldfastException error)
        {
            return DrillReport.Of(plan, started, [], error.Message);
        }
    }
}
