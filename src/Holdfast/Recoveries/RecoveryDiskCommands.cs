using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary><c>holdfast recovery backup</c> and <c>holdfast recovery mirror</c></summary>
internal static class RecoveryDiskCommands
{
    public static Verb Backup()
    {
        var (client, disk) = (new RecoveryClient(), DiskOption());
        var continueChain = new Option<bool>("--continue-chain")
        {
            Description =
                "Save it as the original volume's next backup. Use it when the disk has replaced that volume.",
        };
        var verb = new Verb(
            "backup",
            "Save a disk of a recovery, with its changes, as a new snapshot.",
            "holdfast recovery backup iscsi-3fa85f --disk 1"
        )
        {
            disk,
            continueChain,
        };
        return client
            .AddTo(verb)
            .Does((run, stop) => RunBackupAsync(run, client, new(run.Get(disk), run.Get(continueChain)), stop));
    }

    public static async Task RunBackupAsync(
        Invocation run,
        RecoveryClient client,
        BackupDiskRequest request,
        CancellationToken cancellationToken
    )
    {
        var recovery = await client.FindAsync(run, cancellationToken);
        var backup = client.IsDirect(recovery)
            ? await BackUpAsync(run, recovery, request, cancellationToken)
            : await BackUpInClusterAsync(run, client, recovery, request, cancellationToken);
        run.Report.Result(backup, _ => run.Report.Line(backup.Message));
    }

    public static Verb Mirror()
    {
        var (client, disk) = (new RecoveryClient(), DiskOption());
        var target = new Option<string?>("--target")
        {
            Description = "Start to mirror to this device or file on the recovery's machine.",
            HelpName = "PATH",
        };
        var overwrite = new Option<bool>("--overwrite") { Description = "Overwrite the data on the target." };
        var finish = new Option<bool>("--finish")
        {
            Description = "Switch the disk to its mirror, once that is ready.",
        };
        var cancel = new Option<bool>("--cancel") { Description = "End the mirror. The disk stays on its overlay." };
        var verb = new Verb(
            "mirror",
            "Move a disk of a recovery to a device or file while it is in use.",
            "holdfast recovery mirror iscsi-3fa85f --target /srv/disks/orders.raw",
            "holdfast recovery mirror iscsi-3fa85f --finish"
        )
        {
            disk,
            target,
            overwrite,
            finish,
            cancel,
        };
        return client.AddTo(verb).Destructive().Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken cancellationToken)
        {
            var path = run.Get(target);
            bool[] actions = [!string.IsNullOrEmpty(path), run.Get(finish), run.Get(cancel)];
            if (actions.Count(chosen => chosen) != 1 || (run.Get(overwrite) && !actions[0]))
            {
                throw new UsageException(
                    "mirror",
                    "Exactly one of --target, --finish and --cancel is required, and --overwrite needs --target."
                );
            }

            var recovery = await client.FindAsync(run, cancellationToken);
            if (run.IsDryRun)
            {
                DryRun.Show(
                    run,
                    RecoveryPreviews.Mirror(recovery, run.Get(disk), path, run.Get(overwrite), run.Get(cancel))
                );
                return;
            }

            if (!actions[0])
            {
                var end = new RecoveryCommand.FinishMirror(run.Get(disk), run.Get(cancel));
                var ending = (RecoveryApi.FinishMirror, new FinishMirrorRequest(end.Disk, end.Cancel));
                run.Report.Done(await client.SendAsync(run, recovery, end, ending, cancellationToken));
                return;
            }

            path = client.IsDirect(recovery) ? Path.GetFullPath(path!) : path!;
            var start = new RecoveryCommand.Mirror(run.Get(disk), path, run.Get(overwrite));
            var starting = (RecoveryApi.Mirror, new MirrorDiskRequest(path, start.Disk, start.Overwrite));
            run.Report.Done(await client.SendAsync(run, recovery, start, starting, cancellationToken));
        }
    }

    private static Option<int> DiskOption() =>
        new("--disk", "--lun") { Description = "The LUN or disk, from 0. Default: 0.", HelpName = "N" };

    private static async Task<RecoveryBackup> BackUpAsync(
        Invocation run,
        RecoveryInfo recovery,
        BackupDiskRequest request,
        CancellationToken cancellationToken
    )
    {
        var started = run.Surroundings.Time.GetUtcNow();
        var control = run.Recoveries().Control;
        var command = new RecoveryCommand.Backup(request.Disk, request.ContinueChain);
        var reply = await control.SendAsync(recovery.Id, command, cancellationToken);
        var message = reply.Message ?? $"Saved snapshot {reply.Snapshot}.";
        return new(request.Disk, started, RecoveryBackupState.Completed, message, reply.Snapshot);
    }

    private static async Task<RecoveryBackup> BackUpInClusterAsync(
        Invocation run,
        RecoveryClient client,
        RecoveryInfo recovery,
        BackupDiskRequest request,
        CancellationToken cancellationToken
    )
    {
        var backup = await run.Agent.CallAsync(RecoveryApi.Backup.At(recovery.Id), request, cancellationToken);
        while (backup.State == RecoveryBackupState.Running)
        {
            await RecoveryClient.PauseAsync(run, cancellationToken);
            var now = await client.RefreshAsync(run, recovery, cancellationToken);
            if (now?.State == RecoveryState.Unknown)
                continue;
            backup =
                now?.Backup is { } latest && latest.Started == backup.Started
                    ? latest
                    : throw new HoldfastException(
                        ErrorKind.Unavailable,
                        "recovery.backup-unknown",
                        $"The result of the backup of {recovery.Name} is unknown: it or its agent has restarted.",
                        "Look for the new snapshot with 'holdfast snapshots', or repeat the backup."
                    );
        }

        return backup.State == RecoveryBackupState.Completed
            ? backup
            : throw new HoldfastException(ErrorKind.Conflict, "recovery.backup-failed", backup.Message);
    }
}
