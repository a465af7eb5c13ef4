using Holdfast.Blocks.Overlays;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.Linux.Iscsi;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary><c>holdfast recover failback</c>: gathers the facts for <see cref="FailbackPlanner"/>.</summary>
internal sealed class FailbackScenario : IDisasterScenario
{
    private const string RunbookIqn = "iqn.2026-01.invalid.holdfast:repaired";
    private const string RunbookLogin = "--chap-user holdfast --chap-secret-file /run/secret";

    public ScenarioInfo Info { get; } =
        new(
            FailbackPlanner.Scenario,
            "The lost storage or node is repaired",
            "Copy the volumes or a node from this appliance to repaired disks while the roles run, then switch to them.",
            [
                new(
                    "volumes",
                    "Volumes",
                    "The volumes, separated by commas. Default: all that this appliance serves.",
                    "ROLE/RESOURCE"
                ),
                new("node", "Node", "Fail back this node instead of volumes. --to names its new system disk.", "NODE"),
                new(
                    "to",
                    "Repaired disks",
                    $"The disk for each volume, separated by commas: {IscsiLun.Form}, a device of this machine, "
                        + $"or {DiskRecords.DevicePrefix}NAME for a replicated disk. Default: the lost disk.",
                    "[VOLUME=]DISK"
                ),
                new(
                    "device",
                    "Devices on the nodes",
                    "The path of each disk on the nodes, if it is not an iSCSI URL. Default: its link in /dev/disk/by-id.",
                    "[VOLUME=]PATH"
                ),
                new(
                    "chap-user",
                    "CHAP user",
                    "A new CHAP user for the repaired target. The cluster stores its secret. Default: the former login.",
                    "NAME"
                ),
                new(
                    "chap-secret-file",
                    "CHAP secret file",
                    "A file on this machine with the repaired target's secret. Default: the path that the nodes used.",
                    "FILE"
                ),
                new("overwrite", "Overwrite", "Erase the data on the disks, such as the volumes' old content.", null),
                SafetyCopyStep.SkipOption,
            ]
        )
        {
            NeedsAppliance = true,
        };

    public IReadOnlyList<string> Examples { get; } =
    [
        "holdfast recover failback --vault office --overwrite --dry-run",
        "holdfast recover failback --vault office --to db/data=iscsi://10.0.0.60/iqn.2026-01.com.example:san/0",
        "holdfast recover failback --vault office --node b --to iscsi://10.0.0.99/iqn.2026-01.com.example:b/0",
    ];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        if (options.TryGetValue("node", out var node))
            return await PlanNodeAsync(context, node, options, cancellationToken);
        var appliance = await Appliance.RequireAsync(context.LocalAgent, cancellationToken);
        var recorded = (await context.RequireManifestAsync(cancellationToken)).Layout;
        var cluster = await ClusterRoles.ConnectAsync(context, recorded.Id, cancellationToken);
        var layout = await DeclaredDisks.ReadAsync(cluster.Api, recorded, cancellationToken);
        var served = (
            from standIn in StandInFiles.List(appliance)
            join volume in layout.Volumes on (standIn.Volume.Id, standIn.Url) equals (volume.Id, volume.Device)
            select (standIn, volume.Owners)
        ).ToDictionary(one => one.standIn.Volume.Id);
        var chosen = VolumeChoice.Select(options.GetValueOrDefault("volumes"), served.Keys);
        var targets = VolumeChoice.Values("to", options.GetValueOrDefault("to"), chosen);
        var devices = VolumeChoice.Values("device", options.GetValueOrDefault("device"), chosen);

        List<RepairedVolume> volumes = [];
        foreach (var id in chosen)
        {
            var (standIn, owners) = served[id];
            var failback = Read(standIn, targets.GetValueOrDefault(id), devices.GetValueOrDefault(id), options);
            appliance.RequireOutside(failback.Target);
            var survey = new FailbackSurvey(context, cluster, layout, owners);
            volumes.Add(await survey.InspectAsync(failback, devices.ContainsKey(id), cancellationToken));
        }

        var erased = volumes.Where(one => one is { Disk: not null, MovedTo: null });
        return await SafetyCopyStep.AddAsync(
            context,
            FailbackPlanner.Plan(layout, volumes),
            options,
            [.. erased.Select(one => (one.Failback.StandIn.Volume.Id, one.Disk!))],
            cancellationToken
        );
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) =>
        NodeFailbackPlanner.Read(plan) is { } node ? NodeStepsOf(plan, node) : [.. new FailbackSteps(plan).All()];

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) =>
        NodeFailbackPlanner.Read(plan) is { } node
            ? new NodeFailbackSteps(node).CancelAsync(context, cancellationToken)
            : new FailbackSteps(plan).CancelAsync(context, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) =>
        [
            "1. Let the appliance reach the repaired disks. Do not mount them on a node.",
            "2. Copy any changes that you need from their old content, which the failback erases.",
            $"3. On the appliance, review the plan: `holdfast recover failback {vault.OnAppliance} --overwrite --dry-run`",
            "   For new disks, add `--to ROLE/RESOURCE=DISK`.",
            "4. Run it without `--dry-run`. The roles restart once, when the copies are complete.",
            "",
            "For a node that runs on the appliance:",
            "",
            "1. Boot the repaired machine from the recovery media, and give it a temporary ADDRESS.",
            "2. Write the same new secret of 12 to 16 characters to `/run/secret` there and on the appliance.",
            $"3. Serve its disk: `holdfast iscsi serve --image DISK --state /run/iscsi --listen ADDRESS --iqn "
                + $"{RunbookIqn} {RunbookLogin}`",
            $"4. On the appliance: `holdfast recover failback {vault.OnAppliance} --node NODE --to iscsi://ADDRESS/{RunbookIqn}/0 {RunbookLogin}`",
            "5. Stop the target, and boot the machine from its disk.",
        ];

    private static async Task<RecoveryPlan> PlanNodeAsync(
        DisasterRecoveryContext context,
        string node,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var plan = await NodeFailbackSteps.PlanAsync(context, node, options, cancellationToken);
        if (
            plan.Blockers.Count > 0
            || NodeFailbackPlanner.Read(plan) is not { Target: var target }
            || OverlayFiles.HasMoved(target.StateDirectory, disk: 0)
        )
            return plan;
        var disk = await new RepairedDisk(target, context.Time).PeekAsync(cancellationToken);
        return await SafetyCopyStep.AddAsync(context, plan, options, [(node, disk)], cancellationToken);
    }

    private static List<ScenarioStep> NodeStepsOf(RecoveryPlan plan, NodeFailback node)
    {
        var steps = new NodeFailbackSteps(node).All().ToList();
        var save = SafetyCopyStep.For(plan, node.Node, async (context, stop) =>
            (await new RepairedDisk(node.Target, context.Time).AttachAsync(stop)).Path
        );
        steps.InsertRange(steps.FindIndex(step => step.Id == "copy"), save);
        return steps;
    }

    private static VolumeFailback Read(
        StandIn standIn,
        string? target,
        string? device,
        IReadOnlyDictionary<string, string> options
    )
    {
        if (target is not (null or ['/', ..]) && IscsiLun.Parse(target) is null)
            throw ScenarioErrors.InvalidOption(
                "to",
                $"the disk of {standIn.Volume.Id} must be an absolute path or {IscsiLun.Form}."
            );
        if (device is not (null or ['/', ..]))
            throw ScenarioErrors.InvalidOption(
                "device",
                "must be an absolute path. A stale copy of the disk would have the same UUID."
            );
        var (user, file) = (options.GetValueOrDefault("chap-user"), options.GetValueOrDefault("chap-secret-file"));
        if (user is not null && file is null)
            throw ScenarioErrors.InvalidOption("chap-user", "requires chap-secret-file.");

        target ??= FailbackPlanner.DefaultTarget(standIn);
        var original = standIn.Original;
        var declared = new DiskDeclaration(device ?? target, user ?? original.ChapUser, original.ChapSecretFile);
        var isLun = DiskSource.Parse(target) is DiskSource.Iscsi;
        if (FailbackPlanner.IsSameEverywhere(target) && device is not null)
            throw ScenarioErrors.InvalidOption("device", "does not apply to an iSCSI URL or a replicated disk.");
        return new(standIn, target, isLun ? declared : new(declared.Device))
        {
            SecretFile = file is null ? original.ChapSecretFile : Path.GetFullPath(file),
            SealsSecret = isLun && user is not null,
            Overwrite = options.ContainsKey("overwrite"),
        };
    }
}
