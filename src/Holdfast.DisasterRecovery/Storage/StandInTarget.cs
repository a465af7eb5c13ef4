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

    /// <summary>Gets the overlay that a finished mirror has left.</summary>
    public MovedDisk Moved => new(standIn.StateDirectory, disk: 0);

    public Task StartAsync(CancellationToken cancellationToken) => Roles.StartAsync([standIn.Name], cancellationToken);

    /// <summary>Returns the keys by which a role uses the stand-in, and saves its secret in the cluster.</summary>
    public async Task<DiskDeclaration> OfferAsync(ClusterRoles cluster, CancellationToken cancellationToken)
    {
        var secret = await cluster.SealAsync(standIn, StandInFiles.ReadSecret(standIn.SecretFile), cancellationToken);
        return new(standIn.Url, StandIn.ChapUser, secret, standIn.Replaces);
    }

    /// <summary>Stops the LUN of a disk that has moved, so that it next serves the overlay again.</summary>
    public async Task ReturnToOverlayAsync(CancellationToken cancellationToken)
    {
        if (!HasMoved(standIn))
            return;
        await Roles.StopAsync([standIn.Name], cancellationToken);
        Moved.ReturnToOverlay();
    }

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
        var target = ServedLun
            .Declare(standIn.Lun, standIn.SecretFile, standIn.StateDirectory)
            .Add("vault", vault)
            .Add("password-file", passwordFile)
            .Add("snapshots", [snapshot]);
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

    public Task DeleteBackupsAsync(CancellationToken cancellationToken) =>
        Roles.CallIfPresentAsync(RoleApi.Delete.At(standIn.BackupJob), cancellationToken);

    /// <summary>Deletes the job, the role, the overlay, the pin and the directory.</summary>
    public async Task DiscardAsync(CancellationToken cancellationToken)
    {
        await DeleteBackupsAsync(cancellationToken);
        if (await ExistsAsync(cancellationToken))
        {
            // The cluster no longer declares it, so any reservation is that of a lost node.
            var request = new DiscardRecoveryRequest(DiscardChanges: true, Force: true);
            await Agent.CallAsync(RecoveryApi.Discard.At(standIn.Recovery), request, cancellationToken);
        }

        StandInFiles.Delete(standIn.Directory);
    }

    /// <summary>Whether it has an overlay, or a role that is about to create one.</summary>
    public async Task<bool> IsBegunAsync(CancellationToken cancellationToken) =>
        StandInFiles.HasRecovery(standIn.StateDirectory) || await ExistsAsync(cancellationToken);

    private async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        (await Agent.CallAsync(RoleApi.List, cancellationToken)).Any(role => role.Name == standIn.Name);
}
