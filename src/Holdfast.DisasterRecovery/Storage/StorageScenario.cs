using System.Net.NetworkInformation;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary><c>holdfast recover storage</c>: gathers the facts for <see cref="StoragePlanner"/>.</summary>
internal sealed class StorageScenario : IDisasterScenario
{
    public ScenarioInfo Info { get; } =
        new(
            StoragePlanner.Scenario,
            "The storage server is lost",
            "Serve each volume's newest snapshot from this appliance over iSCSI, and switch the cluster's roles to it.",
            [new("volumes", "Volumes", "The lost volumes, separated by commas. Default: all.", "ROLE/RESOURCE")]
        )
        {
            NeedsAppliance = true,
        };

    public IReadOnlyList<string> Examples { get; } =
    [
        "holdfast recover storage --vault office --dry-run",
        "holdfast recover storage --vault office --volumes db/data,files/disk",
    ];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var appliance = await Appliance.RequireAsync(context.LocalAgent, cancellationToken);
        var recorded = (await context.RequireManifestAsync(cancellationToken)).Layout;
        var cluster = await ClusterRoles.ConnectAsync(context, recorded.Id, cancellationToken);
        var layout = await cluster.Api.CallAsync(DisasterRecoveryApi.GetLayout, cancellationToken);
        var named = options.GetValueOrDefault("volumes");
        var chosen = VolumeChoice.Select(named, [.. layout.Volumes.Select(volume => volume.Id)]);
        var jobs = await ReadImageJobsAsync(cluster, cancellationToken);
        List<LayoutVolume> lost =
        [
            .. from volume in layout.Volumes
            where chosen.Contains(volume.Id)
            select volume with
            {
                Disk = VolumeInspection.FindRecorded(volume, recorded),
            },
        ];

        // A volume that is already served is not recovered again, so it must not decide the run of the others.
        var standIns = StandInFiles.List(appliance);
        var selected = RoleSnapshots.Select(
            context.SelectorFor(layout),
            await context.SnapshotsAsync(cancellationToken),
            lost.Where(volume => !standIns.Any(one => one.Serves(volume.Device))),
            layout.Volumes
        );
        List<LostVolume> volumes = [];
        foreach (var volume in lost)
        {
            var snapshot = selected.GetValueOrDefault(volume.Id) ?? new(null, []);
            volumes.Add(await SurveyAsync(context, cluster, layout, volume, snapshot, jobs, cancellationToken));
        }

        var plan = StoragePlanner.Plan(
            new(
                layout,
                appliance,
                context.PasswordFile,
                volumes,
                AreNamed: named is not null,
                standIns,
                [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(one => one.Port)],
                new DriveInfo(appliance.Directory).AvailableFreeSpace
            )
            {
                MayResume = context.AsOf is null,
            }
        );
        return plan.Blockers.Count == 0 && await WhyRefusedAsync(cluster, appliance, plan, cancellationToken) is { } why
            ? plan with
            {
                Warnings = [.. plan.Warnings, $"The cluster may refuse the appliance's disks: {why}"],
            }
            : plan;
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) => [.. new StorageSteps(plan).All()];

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) => new StorageSteps(plan).CancelAsync(context, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) =>
        manifest.Layout.Volumes.Count == 0
            ? ["This cluster has no shared volumes."]
            :
            [
                "The cluster must have quorum, and its nodes need open-iscsi and access to the appliance's ports from 3260.",
                "",
                $"1. {vault.ApplianceSetup}",
                $"2. On the appliance, review the plan: `holdfast recover storage {vault.OnAppliance} --dry-run`",
                $"   If only some volumes are lost, list them in `--volumes`, separated by commas. The volumes are: {string.Join(", ", manifest.Layout.Volumes.Select(volume => volume.Id))}.",
                "3. Run it without `--dry-run`. If it is interrupted, run it again.",
                "4. Check the roles with `holdfast cluster status`, and copy the vault off site.",
            ];

    private static async Task<List<RoleSpec>> ReadImageJobsAsync(ClusterRoles cluster, CancellationToken stop)
    {
        List<RoleSpec> jobs = [];
        foreach (var job in await cluster.Api.CallAsync(JobApi.List, stop))
        {
            if (job.Kind == ImageJob.Kind.Name && job.Status != JobStatus.Paused)
                jobs.Add(ClusterRoles.Parse((await cluster.Api.CallAsync(JobApi.Get.At(job.Name), stop)).Declaration));
        }

        return jobs;
    }

    private static async Task<LostVolume> SurveyAsync(
        DisasterRecoveryContext context,
        ClusterRoles cluster,
        ClusterLayout layout,
        LayoutVolume volume,
        SelectedSnapshot selected,
        List<RoleSpec> imageJobs,
        CancellationToken cancellationToken
    )
    {
        var (role, declared) = await cluster.ReadDiskAsync(volume, cancellationToken);
        return await SurveyAsync(context, layout, volume, selected, declared, imageJobs, cancellationToken) with
        {
            IsWantedOnline = role.Desired == DesiredState.Online,
            IsInMaintenance = role.Maintenance is not null,
            OnlineOn = role.Resources.Any(one => one.Name == volume.Resource && one.State == "online")
                ? role.Owner
                : null,
        };
    }

    /// <summary>Gathers what the vault knows about a volume.</summary>
    public static async Task<LostVolume> SurveyAsync(
        DisasterRecoveryContext context,
        ClusterLayout layout,
        LayoutVolume volume,
        SelectedSnapshot selected,
        DiskDeclaration declared,
        List<RoleSpec> imageJobs,
        CancellationToken cancellationToken
    )
    {
        var snapshots = await context.SnapshotsAsync(cancellationToken);
        var snapshot = selected.Snapshot;
        var content = snapshot is null
            ? null
            : await SnapshotContent.ReadAsync(
                await context.BlobsAsync(cancellationToken),
                snapshot,
                volume.Path,
                StoragePlanner.RoleDisksOf(volume, layout),
                cancellationToken
            );
        var own = snapshots.Where(one => VolumeSnapshots.Holds(one, volume, volume.Disk?.Uuid)).ToList();
        HashSet<string?> names = [volume.Device, volume.Disk?.StablePath, .. own.SelectMany(one => one.Paths)];
        return new(volume, declared, snapshot, content)
        {
            SnapshotWarnings = selected.Warnings,
            ImageJobs =
            [
                .. from job in imageJobs
                from resource in job.Resources
                where resource.Text("path") is { } path && names.Contains(path)
                select (job.Name.Value, resource.Text("schedule")),
            ],
        };
    }

    // The targets do not run yet, so the nodes are asked about the vault server's port instead.
    private static async Task<string?> WhyRefusedAsync(
        ClusterRoles cluster,
        Appliance appliance,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        var disks =
            from standIn in PlanParameters.Volumes.Read(plan, StorageJson.Default.StandIn)
            select (standIn.Volume, new DiskDeclaration($"{standIn.Lun with { Port = appliance.Port }}"));
        try
        {
            await cluster.DeclareAsync(disks, dryRun: true, cancellationToken);
            return null;
        }
        catch (HoldfastException error)
        {
            return error.Message.ReplaceLineEndings(" ");
        }
    }
}
