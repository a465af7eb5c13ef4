using Holdfast.Blocks.Overlays;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The appliance's <c>iscsi-target</c> role for one volume, and the job that backs it up.</summary>
internal sealed class StandInTarget(DisasterRecoveryContext context, StandIn standIn)
{
    /// <summary>The subcommand of <c>holdfast recover</c> that a backup job runs.</summary>
    public const string BackupCommand = "save-volume";

    public InstantRecoveryMirror Mirror => new(context, standIn.Recovery, standIn.Volume.Id);

    private ClusterRoles Roles => new(Agent, context);

    private IClusterClient Agent => InstantRecoveryMirror.AgentOf(context);

    /// <summary>Whether a mirror was finished, so that the repaired disk has the only current data.</summary>
    public static bool HasMoved(StandIn standIn) => OverlayFiles.HasMoved(standIn.StateDirectory, disk: 0);

    /// <summary>Declares the role. It writes through, so the nodes continue after a crash of the appliance.</summary>
    public async Task DeclareAsync(
        string vault,
        string passwordFile,
        string snapshot,
        CancellationToken cancellationToken
    )
    {
        var appliance = await context.RequireApplianceAsync(cancellationToken);
        if (await ExistsAsync(cancellationToken))
            return;
        var target = new YamlMap()
            .Add("type", "iscsi-target")
            .Add("address", standIn.Lun.Host)
            .Add("port", $"{standIn.Lun.Port}")
            .Add("iqn", standIn.Lun.Target)
            .Add("chap-user", StandIn.ChapUser)
            .Add("chap-secret-file", standIn.SecretFile)
            .Add("vault", vault)
            .Add("password-file", passwordFile)
            .Add("snapshots", [snapshot])
            .Add("state", standIn.StateDirectory);
        await Roles.ApplyAsync(appliance.Declare(standIn.Name, "lun", target), dryRun: false, cancellationToken);
    }

    public Task DeclareBackupsAsync(string schedule, string passwordFile, CancellationToken cancellationToken)
    {
        string[] vault =
            context.VaultName is { } name && !Path.IsPathRooted(passwordFile)
                ? [$"--vault={name}"] // Only the registration unseals a password.
                : [$"--vault={context.VaultLocation}", $"--password-file={passwordFile}"];
        string[] socket = Agent is NodeApiClient client ? [$"--run-dir={Path.GetDirectoryName(client.Address)}"] : [];
        string[] command =
        [
            CommandJob.OwnProgram,
            .. (string[])["recover", BackupCommand, standIn.Recovery],
            .. vault,
            .. socket,
        ];
        var job = new YamlMap()
            .Add("kind", "Job")
            .Add("name", standIn.BackupJob)
            .Add("run", "command")
            .Add("schedule", schedule)
            .Add("user", "root")
            .Add("command", command);
        return Roles.ApplyAsync($"{job}", dryRun: false, cancellationToken);
    }

    public async Task PauseBackupsAsync(CancellationToken cancellationToken)
    {
        if ((await Agent.CallAsync(JobApi.List, cancellationToken)).Any(job => job.Name == standIn.BackupJob))
        {
            var reason = new JobPauseRequest("a failback is copying the volume");
            await Agent.CallAsync(JobApi.Pause.At(standIn.BackupJob), reason, cancellationToken);
        }
    }

    public Task ResumeBackupsAsync(CancellationToken cancellationToken) =>
        Roles.CallIfPresentAsync(JobApi.Resume.At(standIn.BackupJob), cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) =>
        Roles.CallIfPresentAsync(RoleApi.Stop.At(standIn.Name), cancellationToken);

    /// <summary>Deletes the job, the role, the overlay, the pin and the directory.</summary>
    public async Task DiscardAsync(CancellationToken cancellationToken)
    {
        await Roles.CallIfPresentAsync(RoleApi.Delete.At(standIn.BackupJob), cancellationToken);
        if (await ExistsAsync(cancellationToken))
        {
            var request = new DiscardRecoveryRequest(DiscardChanges: true);
            await Agent.CallAsync(RecoveryApi.Discard.At(standIn.Recovery), request, cancellationToken);
        }

        StandInFiles.Delete(standIn.Directory);
    }

    private async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        (await Agent.CallAsync(RoleApi.List, cancellationToken)).Any(role => role.Name == standIn.Name);
}
