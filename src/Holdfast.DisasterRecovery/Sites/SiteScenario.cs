using System.Net.NetworkInformation;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Drills;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Nodes;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary><c>holdfast recover site</c>: gathers the facts for <see cref="SitePlanner"/>, all from the vault.</summary>
internal sealed class SiteScenario : IDisasterScenario
{
    public ScenarioInfo Info { get; } =
        new(
            SitePlanner.Scenario,
            "The site is lost",
            "Serve the volumes and run the nodes on this appliance, then start the roles. A drill does so in isolation.",
            [
                new(
                    DisasterRecoveryRunner.DrillOption,
                    "Drill",
                    "Rehearse on an isolated network, report RTO and RPO, and delete the copies. Production is not touched.",
                    null
                ),
                new("volumes", "Volumes", "The volumes to serve, separated by commas. Default: all.", "ROLE/RESOURCE"),
                .. GuestOptions.All,
            ]
        )
        {
            NeedsAppliance = true,
        };

    public IReadOnlyList<string> Examples { get; } =
    ["holdfast recover site --vault office --dry-run", "holdfast recover site --vault office --drill --yes"];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await PlanSiteAsync(context, options, cancellationToken);
        }
        catch (HoldfastException error)
            when (RecoveryKeyRing.IsLacking(error) && options.ContainsKey(DisasterRecoveryRunner.DrillOption))
        {
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"The drill did not run, so the configuration, the nodes, the volumes and the roles are not verified. {error.Message}",
                error.Hint,
                error
            );
        }
    }

    private static async Task<RecoveryPlan> PlanSiteAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var (chosen, isDrill) = (GuestOptions.Read(options), options.ContainsKey(DisasterRecoveryRunner.DrillOption));
        if (isDrill && chosen.Bridges.Count > 0)
            throw ScenarioErrors.InvalidOption("bridges", "does not apply to a drill, which has its own network.");
        var (snapshot, stored) = await context.RequireManifestAsOfAsync(cancellationToken);
        var manifest = stored.Open(context.RecoveryKeys);
        var real = await GuestSurvey.ReadAsync(context, manifest, chosen, isDrill, cancellationToken);
        var facts = isDrill ? DrillPlanner.Isolate(real) : real;

        var storage = await PlanStorageAsync(
            context,
            facts,
            options.GetValueOrDefault("volumes"),
            isDrill,
            cancellationToken
        );
        var configuration = new RecoverySnapshot(
            snapshot.LastingId,
            "configuration",
            SitePlanner.ManifestKind,
            snapshot.Hostname,
            snapshot.Time,
            manifest.Configuration.Length
        );
        var plan = SitePlanner.Plan(facts, configuration, storage);

        // Only the first voter keeps its identity. Its backup may have another key than the manifest.
        var seed = facts.Chosen.FirstOrDefault(one => one.Node.Name == plan.Parameters[SitePlanner.SeedParameter]);
        if (seed?.Backup is { Problem: null, Machine.RecoveryKey: not null } backup)
            await MachineBackups.UnsealAsync(context, backup.Snapshot, cancellationToken);
        var omitted = SitePlanner.NewerVolumes(
            facts.Cluster,
            snapshot.Time,
            (await context.SnapshotsAsync(cancellationToken)).Where(context.SelectorFor(facts.Cluster).Accepts)
        );
        plan = plan with { Warnings = [.. plan.Warnings, .. omitted] };
        return isDrill ? DrillPlanner.Plan(plan, facts, context.VaultLocation) : plan;
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) =>
        DrillPlanner.ApplianceOf(plan) is { } appliance
            ? [new("drill", "Recover the site on an isolated network, and report", new Drill(plan, appliance).RunAsync)]
            : [.. new SiteSteps(plan).All(), new SiteSteps(plan).WithPlannedManifest(RoleCheck.StepOf(plan))];

    public async Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) =>
        await new GuestSteps(plan).CancelAsync(context, cancellationToken)
        + " Any volumes are still served; see 'holdfast recovery list'. To start again, discard the nodes first.";

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) =>
        [
            .. MachineBackups.RunbookWarning(manifest.Layout, snapshots),
            $"1. {vault.ApplianceSetup}",
            $"2. Give it a bridge with an address in the network of {string.Join(", ", manifest.Layout.Nodes.Select(node => node.Address))}, and route the clients there.",
            "3. Make sure that the original nodes are off or disconnected.",
            $"4. On the appliance, review the plan: `holdfast recover site {vault.OnAppliance} --dry-run`",
            "5. Run it without `--dry-run`. If it is interrupted, run it again.",
            "",
            $"To rehearse this without touching production: `holdfast recover site {vault.OnAppliance} --drill`",
        ];

    private static async Task<RecoveryPlan?> PlanStorageAsync(
        DisasterRecoveryContext context,
        GuestFacts facts,
        string? named,
        bool isDrill,
        CancellationToken cancellationToken
    )
    {
        var (layout, appliance) = (facts.Cluster, facts.Host.Appliance);
        var standIns = isDrill ? [] : StandInFiles.List(appliance);
        var chosen = VolumeChoice.Select(named, [.. layout.Volumes.Select(volume => volume.Id)]);
        List<RoleSpec> imageJobs =
        [
            .. facts
                .Configuration.Roles.Values.Select(role => role.Value)
                .Where(role => role.IsJobOnly() && role.Resources[0].Text("run") == ImageJob.Kind.Name),
        ];
        List<LostVolume> volumes = [];

        // A volume that the appliance already serves was not lost with the site, and is newer than its snapshots.
        var wanted = layout
            .Volumes.Where(one => chosen.Contains(one.Id) && !facts.Host.ServedLuns.Contains(one.Device))
            .ToList();
        var snapshots = await context.SnapshotsAsync(cancellationToken);
        var selected = RoleSnapshots.Select(context.SelectorFor(layout), snapshots, wanted, layout.Volumes);
        foreach (var volume in wanted)
        {
            var role = facts.Configuration.Roles[new RoleName(volume.Role)].Value;
            var declared = DiskDeclaration.Of(
                role.Resources.Single(resource => resource.Name.Value == volume.Resource)
            );
            var lost = await StorageScenario.SurveyAsync(
                context,
                layout,
                volume,
                selected[volume.Id],
                declared,
                imageJobs,
                cancellationToken
            );
            volumes.Add(lost with { IsWantedOnline = role.Desired == DesiredState.Online });
        }

        int[] busy = isDrill
            ? []
            : [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(one => one.Port)];
        var free = facts.Host.FreeBytes - facts.Chosen.Sum(one => one.Backup?.Snapshot.Bytes ?? 0);
        return volumes.Count == 0
            ? null
            : StoragePlanner.Plan(
                new(
                    layout,
                    appliance,
                    context.PasswordFile,
                    volumes,
                    AreNamed: named is not null,
                    standIns,
                    busy,
                    Math.Max(0, free)
                )
            );
    }
}
