using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary>The command of the job that continues a volume's backup chain while the appliance serves it.</summary>
internal static class StandInBackupCommand
{
    public static Verb Create()
    {
        var (shared, client) = (new RecoverOptions(), new RecoveryClient());
        var verb = new Verb(
            StandInTarget.BackupCommand,
            "Back up a volume that this appliance serves, unless its role has left it.",
            $"holdfast recover {StandInTarget.BackupCommand} --help"
        )
        {
            Hidden = true,
        };
        return shared.AddTo(client.AddTo(verb)).Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken stop)
        {
            try
            {
                await shared.UseAsync(run, context => RequireDeclaredAsync(context, run.Get(client.Name), stop), stop);
            }
            catch (HoldfastException error) when (error.Code is not ("recover.volume-abandoned" or "recover.option"))
            {
                // Backups must continue while the cluster is unreachable.
                run.Report.Warn($"It is not known whether a role still uses this disk. {error.Message}");
            }

            await RecoveryDiskCommands.RunBackupAsync(run, client, new(Disk: 0, ContinueChain: true), stop);
        }
    }

    // An abandoned disk would become the volume's newest snapshot, which the next recovery restores.
    private static async Task RequireDeclaredAsync(
        DisasterRecoveryContext context,
        string recovery,
        CancellationToken stop
    )
    {
        var standIn = StandInFiles.List(await context.RequireApplianceAsync(stop)).Find(one => one.Recovery == recovery)
            ?? throw ScenarioErrors.InvalidOption(recovery, "is not a volume that this appliance serves.");
        if (await StandInUse.IsAbandonedAsync(context, standIn, stop))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.volume-abandoned",
                $"The appliance's copy of {standIn.Volume.Id} was not backed up, because no role uses it any more.",
                $"Delete the job {standIn.BackupJob}, and back the volume up in its cluster."
            );
        }
    }
}
