using Holdfast.Agent.Resources.Disks;
using Holdfast.Blocks.Exports;
using Holdfast.Blocks.Machines;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Machines.Rear;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Nodes;

/// <summary><c>holdfast recover node</c>: restores a machine backup to bare metal or to a virtual disk.</summary>
internal sealed class NodeScenario : IDisasterScenario
{
    private const double BytesPerSecond = 100 << 20;
    private const double LayoutSeconds = 120;
    private static readonly string[] Formats = ["raw", "qcow2", "vhdx", "vmdk"];
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(15);

    public ScenarioInfo Info { get; } =
        new(
            "node",
            "One node is lost",
            "Restore a node from its machine backup, to bare metal or to a virtual disk. It rejoins without its stale store data.",
            [
                new("node", "Node", "The node's name, or the host name of a machine outside a cluster.", "NODE")
                {
                    Required = true,
                },
                new(
                    "disks",
                    "Target disks",
                    "On the recovery media: the disk to restore to. For several: /dev/sda=/dev/vda,/dev/sdb=/dev/vdb.",
                    "DISKS"
                ),
                new("file", "Virtual disk", "The absolute path of a new virtual disk file to restore to.", "FILE"),
                new("format", "Format", "With --file: raw (the default), qcow2, vhdx or vmdk.", "FORMAT")
                {
                    Suggestions = Formats,
                },
                new("snapshot", "Snapshot", "The machine backup to restore. The default is the node's newest.", "ID"),
                new(
                    "overwrite",
                    "Overwrite other data",
                    "With --disks: erase disks that hold data, unless they are shared disks.",
                    null
                ),
                SafetyCopyStep.SkipOption,
            ]
        );

    public IReadOnlyList<string> Examples { get; } =
    [
        "holdfast recover node b --disks /dev/sda --vault rest:https://backup.example:8000/office/",
        "holdfast recover node b --file /srv/vms/b.qcow2 --format qcow2 --vault /srv/vault --dry-run",
    ];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        Validate(options);
        var (machine, skipped) = await MachineBackups.FindAsync(
            context,
            options["node"],
            options.GetValueOrDefault("snapshot"),
            cancellationToken
        );
        var (snapshot, node) = (MachineBackups.Describe(machine.Snapshot), machine.Description.Node);
        var presence = node is null ? null : await NodePresence.ReadAsync(context, node, cancellationToken);
        List<string> blockers = [.. presence?.Blockers() ?? []];
        var damage = await MachineBackups.FindDamageAsync(context, machine.Snapshot, cancellationToken);
        if (damage is not null)
            blockers.Add($"{damage} Choose another with --snapshot.");
        else
            await SealedNodeState.UnsealAsync(machine, context.RecoveryKeys, cancellationToken);
        var plan = new RecoveryPlan
        {
            Scenario = Info.Name,
            Title = $"Recover node {options["node"]}",
            Cluster = node?.Cluster ?? "(none)",
            ClusterId = node?.ClusterId ?? "",
            Snapshots = [snapshot],
            EstimatedSeconds = snapshot.Bytes / BytesPerSecond,
            Blockers = blockers,
            Warnings =
            [
                .. skipped,
                .. damage is null ? await AbsentVolumeWarnings.FindAsync(context, machine, cancellationToken) : [],
                .. MachineBackups.Warnings(machine.Snapshot, machine.Description),
                .. presence?.Warnings() ?? [],
            ],
        };
        return options.TryGetValue("file", out var file)
            ? await PlanFileAsync(
                context,
                plan,
                machine,
                file,
                options.GetValueOrDefault("format", "raw"),
                cancellationToken
            )
            : await PlanDisksAsync(context, plan, machine, options["disks"], options, cancellationToken);
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) =>
        plan.Parameters.TryGetValue("file", out var file)
            ?
            [
                new("write-file", $"Write the bootable disk {file}", (context, token) =>
                    WriteFileAsync(context, plan, token)
                ),
            ]
            :
            [
                SnapshotReadStep.For([.. plan.Snapshots.Select(one => (one.ListedId ?? one.Id, "/"))]),
                // Once this is recorded, whatever the targets hold is this recovery's own.
                new("check-disks", "Check the target disks again", (context, token) =>
                    CheckDisksAsync(context, plan, token)
                ),
                .. SaveSteps(plan),
                new(
                    "restore-disks",
                    "Create the disk layout, restore the files and install the boot loader",
                    (context, token) => RestoreDisksAsync(context, plan, token)
                ),
            ];

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            plan.Parameters.TryGetValue("file", out var file)
                ? $"{file} exists only if it was completed."
                : "The target disks may hold a partly restored machine. Do not boot from them."
        );

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    )
    {
        if (manifest.Layout.Nodes.Count(node => node.Voter) == 2)
            yield return "**This cluster has two voters. If one of them is lost, use `holdfast recover nodes` instead.**\n";
        yield return "1. Power off the lost node. It must never start from its old disks again.";
        yield return "2. Boot the new machine from the recovery media (`holdfast recover media`), log in as root and set up the network.";
        foreach (var line in vault.MediaSetup)
            yield return $"   {line}";
        yield return "3. Run the node's command with the target disk, then reboot. For a virtual disk, use `--file FILE` on any machine instead.";
        yield return "   If the plan reports that the backup has no usable disk layout, use `--file`.";
        yield return "";
        foreach (var node in manifest.Layout.Nodes)
        {
            yield return MachineBackups.Of(snapshots, node.Name).FirstOrDefault() is { } newest
                ? $"- {node.Name} ({node.Address}, last backup {Phrases.Instant(newest.Time)}, consistency {newest.Facts.Consistency.ToName()}): `holdfast recover node {node.Name} --disks DISK {vault.OnMedia}`"
                : $"- {node.Name} ({node.Address}) has no machine backup in this vault. Evict it and add a new node.";
        }
    }

    private static void Validate(IReadOnlyDictionary<string, string> options)
    {
        var isFile = options.TryGetValue("file", out var file);
        var problem =
            isFile == options.ContainsKey("disks") ? "Name the target with either --disks or --file."
            : isFile && !Path.IsPathRooted(file) ? $"file: '{file}' is not an absolute path."
            : isFile && options.ContainsKey("overwrite")
                ? "overwrite: applies only to --disks. Choose a file that does not exist."
            : options.TryGetValue("format", out var format) && !(isFile && Formats.Contains(format))
                ? "format: needs --file, and is raw, qcow2, vhdx or vmdk."
            : null;
        if (problem is not null)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recover.option",
                problem,
                "See 'holdfast recover node --help'."
            );
    }

    private static string Cards(MachineDescription machine) =>
        string.Join(", ", machine.Interfaces.Where(card => card.Physical).Select(card => $"{card.Name} {card.Mac}"));

    private static async Task<RecoveryPlan> PlanFileAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        MachineSnapshot machine,
        string file,
        string format,
        CancellationToken token
    )
    {
        file = Path.GetFullPath(file);
        List<string> blockers = [.. plan.Blockers];
        string[] unadapted = [];
        try
        {
            unadapted = await new MachineDisk(machine, context.Time).InspectAsync(token);
        }
        catch (HoldfastException error)
        {
            blockers.Add($"{error.Message} {error.Hint}");
        }

        // The disk is built beside the file and then converted. Holes count in the snapshot's size, but take no space.
        var needed = 2 * Math.Min(plan.Snapshots[0].Bytes, machine.Description.Volumes.Sum(volume => volume.UsedBytes));
        if (Path.Exists(file))
            blockers.Add($"{file} exists. Choose another file.");
        else if (Path.GetDirectoryName(file) is var directory && !Directory.Exists(directory))
            blockers.Add($"The directory of {file} does not exist.");
        else if (new DriveInfo(directory).AvailableFreeSpace is var free && free < needed)
            blockers.Add($"{directory} has {SizeText.Format(free)} free, and {SizeText.Format(needed)} are needed.");
        var cards = Cards(machine.Description);
        return plan with
        {
            Blockers = blockers,
            Warnings =
            [
                .. plan.Warnings,
                .. MachineChanges.OnSingleDisk(machine.Description),
                .. unadapted,
                $"Start the virtual machine with BIOS firmware{(cards.Length > 0 ? $" and these MAC addresses: {cards}" : "")}.",
            ],
            EstimatedSeconds = 2 * plan.EstimatedSeconds,
            Parameters = new Dictionary<string, string> { ["file"] = file, ["format"] = format },
        };
    }

    private static async Task<RecoveryPlan> PlanDisksAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        MachineSnapshot machine,
        string text,
        IReadOnlyDictionary<string, string> options,
        CancellationToken token
    )
    {
        var overwrite = options.ContainsKey("overwrite");
        List<(string Item, DiskFacts Disk)> erased = [];
        var check = await ReadCheckAsync(context, machine, token);
        if (check.MachineProblems().ToList() is [_, ..] problems)
            return plan with { Blockers = [.. plan.Blockers, .. problems] };

        List<DiskMapping> disks = [];
        List<string> blockers = [.. plan.Blockers],
            overwrites = [];
        foreach (var disk in BareMetalCheck.ParseDisks(text, check.Layout!))
        {
            var facts = await DiskInspector.InspectAsync(disk.Target, token);
            disks.Add(
                disk with
                {
                    Target = File.ResolveLinkTarget(facts.Path, returnFinalTarget: true)?.FullName ?? facts.Path,
                }
            );
            erased.Add((disk.Original, facts));
            blockers.AddRange(check.CheckOf(disk, overwrite).Problems(facts));
            overwrites.Add(
                $"All of {disks[^1].Target} ({SizeText.Format(facts.Bytes)}, {TargetDiskCheck.Describe(facts)}), which replaces {disk.Original}."
            );
        }

        var present = MachineProbe.Interfaces().Select(card => card.Mac);
        var hasOtherCards = machine.Description.Interfaces.Any(card => card.Physical && !present.Contains(card.Mac));
        string[] network = hasOtherCards
            ?
            [
                $"The network cards differ from the original's ({Cards(machine.Description)}). The restored network settings may need new interface names.",
            ]
            : [];
        var references = DeviceReferences.OnBareMetal(machine.Description, disks);
        var unadapted = plan.Blockers.Count == 0 ? await references.FindWarningsAsync(machine, token) : [];
        plan = plan with
        {
            Blockers = [.. blockers, .. check.PlacementProblems(disks)],
            Overwrites = overwrites,
            Warnings = [.. plan.Warnings, .. network, .. unadapted],
            EstimatedSeconds = plan.EstimatedSeconds + LayoutSeconds,
            Parameters = new Dictionary<string, string>
            {
                ["disks"] = string.Join(',', disks.Select(disk => $"{disk.Original}={disk.Target}")),
                ["identity"] = check.IdentityOf(disks),
                ["overwrite"] = overwrite ? "true" : "false",
            },
        };
        return await SafetyCopyStep.AddAsync(context, plan, options, erased, token);
    }

    private static IEnumerable<ScenarioStep> SaveSteps(RecoveryPlan plan) =>
        plan.Parameters["disks"]
            .Split(',')
            .Select(pair => pair.Split('=', 2))
            .SelectMany(pair =>
                SafetyCopyStep.For(plan, pair[0], (_, _) => Task.FromResult(pair[1]), isUndoable: true)
            );

    private static async Task<BareMetalCheck> ReadCheckAsync(
        DisasterRecoveryContext context,
        MachineSnapshot machine,
        CancellationToken token
    )
    {
        // The manifest also knows the disks that were added after the machine's backup.
        var manifest = machine.Description.Node is { } node
            ? await context.FindManifestAsync(node.ClusterId, token)
            : null;
        var declared = (manifest?.Layout.Volumes ?? []).Select(volume => new SharedDisk(
            volume.Id,
            volume.Path,
            volume.Device
        )
        {
            Identifiers =
            [
                .. new[]
                {
                    volume.Disk?.Uuid,
                    DiskSource.Parse(volume.Device).Uuid,
                    volume.Disk?.Wwid?.Replace("naa.", "0x", StringComparison.Ordinal),
                }.OfType<string>(),
            ],
        });
        return new(
            machine.Description,
            await RearLayout.ReadAsync(machine, token),
            [.. machine.Description.SharedDisks, .. declared],
            await Hardware.ReadAsync(context.Time, token)
        );
    }

    private static async Task<(
        MachineSnapshot Machine,
        BareMetalCheck Check,
        IReadOnlyList<DiskMapping> Disks
    )> RequireDisksAsync(DisasterRecoveryContext context, RecoveryPlan plan, CancellationToken token)
    {
        var machine = await MachineBackups.UnsealAsync(context, plan.Snapshots[0], token);
        var check = await ReadCheckAsync(context, machine, token);
        (plan with { Blockers = [.. check.MachineProblems()] }).RequireUnblocked();
        var disks = BareMetalCheck.ParseDisks(plan.Parameters["disks"], check.Layout!);
        string[] swapped =
            check.IdentityOf(disks) == plan.Parameters["identity"]
                ? []
                :
                [
                    "The targets may no longer be the disks that the plan showed. Cancel this recovery and start a new one.",
                ];
        (plan with { Blockers = [.. swapped, .. check.PlacementProblems(disks)] }).RequireUnblocked();
        return (machine, check, disks);
    }

    private static async Task CheckDisksAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken token
    )
    {
        var (_, check, disks) = await RequireDisksAsync(context, plan, token);
        foreach (var disk in disks)
            await check.CheckOf(disk, plan.Parameters["overwrite"] == "true").RequireAsync(disk.Target, token);
    }

    private static async Task RestoreDisksAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken token
    )
    {
        var (machine, _, disks) = await RequireDisksAsync(context, plan, token);
        var restore = new BareMetalRestore(machine, context.Time);
        await using (ReportProgress(context, plan.Snapshots[0], () => restore.Progress))
            await restore.RunAsync(disks, line => context.Say($"  {line}"), issue => Warn(context, issue), token);
        context.Say("Remove the recovery media and reboot.");
    }

    private static async Task WriteFileAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken token
    )
    {
        var machine = await MachineBackups.UnsealAsync(context, plan.Snapshots[0], token);
        var disk = new MachineDisk(machine, context.Time)
        {
            RetiresStaleState = true,
            OnIssue = issue => Warn(context, issue),
        };
        await using (ReportProgress(context, plan.Snapshots[0], () => disk.Progress))
            await ImageExport.RunAsync(
                disk,
                new(plan.Parameters["format"], plan.Parameters["file"], Overwrite: false),
                token
            );
    }

    private static void Warn(DisasterRecoveryContext context, FileIssue issue) =>
        context.Warn(NameText.ForPeople($"{issue.Path}: {issue.Message}"));

    public static ITimer ReportProgress(
        DisasterRecoveryContext context,
        RecoverySnapshot snapshot,
        Func<BackupProgress> progress
    )
    {
        var reported = 0L;
        return context.Time.CreateTimer(Report, null, ProgressInterval, ProgressInterval);

        void Report(object? state)
        {
            var done = progress().BytesDone;
            if (Interlocked.Exchange(ref reported, done) != done)
                context.Say($"  Restored {SizeText.Format(done)} of {SizeText.Format(snapshot.Bytes)}");
        }
    }
}
