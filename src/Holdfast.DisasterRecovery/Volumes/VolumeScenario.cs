using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary><c>holdfast recover volume</c></summary>
internal sealed class VolumeScenario : IDisasterScenario
{
    public const string Name = "volume";

    public ScenarioInfo Info { get; } =
        new(
            Name,
            "A shared volume is corrupted, or a single VM",
            "Write a snapshot back to a role's disks, a cluster shared volume or one VM. The roles that use it stop "
                + "first and start afterwards.",
            [
                new(
                    "volume",
                    "Volume",
                    "A role, for all of its disks from one run, one disk as ROLE/RESOURCE, or a VM role.",
                    "VOLUME"
                )
                {
                    Required = true,
                },
                new(
                    "snapshot",
                    "Snapshot",
                    "The snapshot to write back, or one for each disk, separated by commas. The default is the newest complete one.",
                    "ID"
                ),
                new(
                    "device",
                    "Device",
                    "The disk's path, if the role names it by a UUID or label that is unreadable.",
                    "PATH"
                ),
                new(
                    "filesystem",
                    "File system",
                    "The file system to create for a file snapshot, if the volume's is unknown.",
                    "TYPE"
                )
                {
                    Suggestions = FileSystems.Types,
                },
                new(
                    "overwrite",
                    "Overwrite other data",
                    "Erase the disk even if it holds data other than the volume's.",
                    null
                ),
                new(
                    "allow-mixed-times",
                    "Allow disks of mixed times",
                    "Start the role even if its disks are of different times afterwards, which can corrupt a database.",
                    null
                ),
                SafetyCopyStep.SkipOption,
                new(
                    "undo",
                    "Undo a VM's recovery",
                    "Instead of a snapshot, put back the files that a VM's recovery kept under this name.",
                    "NAME"
                ),
            ]
        );

    public IReadOnlyList<string> Examples { get; } =
    [
        "holdfast recover volume db --vault /srv/vault --dry-run",
        "holdfast recover volume db/disk --vault /srv/vault --snapshot 1a2b3c4d",
        "holdfast recover volume shop-vm --vault /srv/vault --as-of 2026-11-21T13:05:00Z",
    ];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var chosen = new VolumeOptions(
            options.GetValueOrDefault("snapshot"),
            options.GetValueOrDefault("device"),
            options.GetValueOrDefault("filesystem"),
            options.ContainsKey("overwrite"),
            options.ContainsKey(SafetyCopyStep.SkipOption.Name),
            options.ContainsKey("allow-mixed-times"),
            Undo: options.GetValueOrDefault("undo")
        );
        if (chosen.Device is { } device && !device.StartsWith('/'))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recover.option",
                $"device: is '{device}'; it must be an absolute path.",
                "Prefer a link in /dev/disk/by-id."
            );
        var name = options["volume"];
        var cluster = await VolumeSurvey.ConnectAsync(context, cancellationToken);
        var layout = await cluster.CallAsync(DisasterRecoveryApi.GetLayout, cancellationToken);
        if (FindVm(layout, name) is { } vm)
        {
            VmPlanner.Validate(vm.Role, chosen, hasAsOf: context.AsOf is not null);
            return VmPlanner.Plan(await new VmSurvey(context, cluster, cancellationToken).RunAsync(layout, vm, chosen));
        }

        var facts = await new VolumeSurvey(context, cluster, cancellationToken).GatherAsync(layout, name, chosen);
        return VolumeClosing.AddTo(RolePlanner.Plan(facts), facts);
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) => VolumeClosing.StepsOf(plan);

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) =>
        VmOrder.Of(plan) is { } vm
            ? new VmSteps(plan, vm).CancelAsync(context, cancellationToken)
            : new VolumeSteps(plan).CancelAsync(context, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    )
    {
        if (manifest.Layout.Volumes.Count == 0)
            return ["This cluster has no shared volumes."];
        return
        [
            "The cluster must have quorum, and the disk must be reachable. All changes since the snapshot are lost.",
            "The recovery first saves the disks, and prints the command that undoes it. A role's disks are recovered together.",
            "",
            "1. On a node, run the volume's command below with `--dry-run`, and check the snapshot's time. If the damage is older, choose",
            "   an earlier snapshot with `--snapshot ID`.",
            "2. Run it without `--dry-run`, and confirm. If it is interrupted, run it again.",
            "3. Check the roles with `holdfast cluster status`.",
            .. manifest.Layout.VirtualMachines is null
                ? []
                : (string[])["", "To recover only one VM, name its role instead of the volume."],
            .. manifest.Layout.Volumes.SelectMany(volume =>
                RunbookEntry(
                    volume,
                    manifest.Layout.Volumes.Count(other => other.Role == volume.Role) > 1 ? volume.Role : volume.Id,
                    snapshots,
                    vault
                )
            ),
        ];
    }

    // A role with disks of its own means those disks, as in earlier releases.
    private static LayoutVm? FindVm(ClusterLayout layout, string name) =>
        layout.Volumes.Any(volume => volume.Role == name)
            ? null
            : layout.VirtualMachines?.FirstOrDefault(vm => vm.Role == name);

    private static IEnumerable<string> RunbookEntry(
        LayoutVolume volume,
        string name,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) =>
        [
            "",
            $"### {volume.Id} ({volume.Path})",
            "",
            $"Roles that stop: {string.Join(", ", [.. volume.Dependents, volume.Role])}.",
            snapshots.FirstOrDefault(one => VolumeSnapshots.Holds(one, volume, volume.Disk?.Uuid)) is { } latest
                ? $"Newest snapshot: {latest.ShortId} from {Phrases.Instant(latest.Time)}, consistency {latest.Facts.Consistency.ToName()}."
                : "**This vault has no complete snapshot of this volume.** Add it to a policy.",
            "",
            $"    holdfast recover volume {name} {vault.OnNode}",
        ];
}
