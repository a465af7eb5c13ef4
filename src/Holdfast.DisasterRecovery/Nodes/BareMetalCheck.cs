using Holdfast.Protection.Machines;
using Holdfast.Protection.Machines.Rear;

namespace Holdfast.DisasterRecovery.Nodes;

/// <summary>The machine that is to be recovered onto.</summary>
/// <param name="VolumeGroups">The volume group of each LVM physical volume, by its path.</param>
internal sealed record Hardware(
    bool IsOnMedia,
    bool IsUefi,
    IReadOnlyList<MachineDevice> Devices,
    IReadOnlyDictionary<string, string> VolumeGroups
)
{
    public string BootId { get; init; } = "";

    public static async Task<Hardware> ReadAsync(TimeProvider time, CancellationToken cancellationToken) =>
        RecoveryMedia.IsRunning
            ? new(
                true,
                MachineProbe.IsUefi,
                await MachineProbe.DevicesAsync(time, cancellationToken),
                await MachineProbe.VolumeGroupsAsync(cancellationToken)
            )
            {
                BootId = (await File.ReadAllTextAsync("/proc/sys/kernel/random/boot_id", cancellationToken)).Trim(),
            }
            : new(false, false, [], new Dictionary<string, string>());
}

/// <summary>Decides whether a machine may be restored onto some disks. Pure.</summary>
/// <param name="Shared">The cluster's shared disks, from the backup and from the manifest.</param>
internal sealed record BareMetalCheck(
    MachineDescription Machine,
    RearLayout? Layout,
    IReadOnlyList<SharedDisk> Shared,
    Hardware Hardware
)
{
    /// <summary>Reads <c>--disks</c>: <c>ORIGINAL=TARGET,…</c>, or only the target if the machine had one disk.</summary>
    /// <exception cref="HoldfastException"><c>recover.option</c>.</exception>
    public static IReadOnlyList<DiskMapping> ParseDisks(string text, RearLayout layout)
    {
        List<string> originals = [.. layout.Disks.Select(disk => disk.Path)];
        List<DiskMapping> disks =
        [
            .. text.Split(',')
                .Select(entry =>
                    entry.Split('=') switch
                    {
                        [var original, var target] => new DiskMapping(original, target),
                        [var target] when originals is [var only] => new DiskMapping(only, target),
                        _ => throw Invalid(),
                    }
                ),
        ];
        return disks.Select(disk => disk.Original).Order().SequenceEqual(originals.Order()) ? disks : throw Invalid();

        HoldfastException Invalid() =>
            new(
                ErrorKind.Invalid,
                "recover.option",
                $"disks: '{text}' does not name one target for each disk of the machine.",
                $"Use --disks {string.Join(',', originals.Select(original => $"{original}=TARGET"))}."
            );
    }

    /// <summary>The reasons why this backup cannot be restored here, whatever the targets.</summary>
    public IEnumerable<string> MachineProblems()
    {
        if ((Layout is null ? Machine.LayoutProblem ?? "it is missing" : Layout.ProblemFor(Machine)) is { } problem)
            yield return $"The backup has no usable disk layout: {problem}. Use --file to restore it to a virtual disk.";
        if (!Hardware.IsOnMedia)
            yield return "--disks works only on the recovery media. Build them with 'holdfast recover media', and boot the new machine from them.";
        else if (Hardware.IsUefi != Machine.Uefi)
            yield return $"The machine booted with {(Machine.Uefi ? "UEFI" : "BIOS")}. Boot the recovery media the same way.";
    }

    /// <summary>The reasons against the targets that depend on neither their content nor their use.</summary>
    public IEnumerable<string> PlacementProblems(IReadOnlyList<DiskMapping> disks)
    {
        foreach (var target in disks.GroupBy(disk => disk.Target))
        {
            if (target.Count() > 1)
                yield return $"{target.Key} is the target of more than one disk.";
            if (!Hardware.Devices.Any(device => device.Path == target.Key && device.Type == "disk"))
                yield return $"{target.Key} is not a whole disk. List the disks with 'lsblk --nodeps --paths'.";
            else if (SharedOn(target.Key) is { } shared)
                yield return $"{target.Key} is the shared disk {shared.Id}, which a node's recovery never overwrites.";
            else if (OtherPathTo(target.Key) is { } path)
                yield return $"{target.Key} has the same WWN as {path}, so both lead to one disk. Detach one path.";
        }

        // ReaR removes a volume group of the same name, wherever it is.
        var targets = disks.SelectMany(disk => BareMetalRestore.DevicesOn(disk.Target, Hardware.Devices)).ToList();
        foreach (var other in Hardware.Devices.Except(targets))
        {
            if (
                Hardware.VolumeGroups.GetValueOrDefault(other.Path) is { } group
                && Layout!.VolumeGroups.Contains(group)
            )
                yield return $"{other.Path} belongs to a volume group named {group}, like one of the backup. Detach that disk.";
            else if (
                Machine.Volumes.FirstOrDefault(volume => volume.Uuid is not null && volume.Uuid == other.Uuid) is
                { } twin
            )
                yield return $"{other.Path} has the UUID of the volume {twin.MountPoint}, so the machine could mount it instead. Detach that disk.";
        }
    }

    public TargetDiskCheck CheckOf(DiskMapping disk, bool overwrite) =>
        new(Layout!.Disks.First(original => original.Path == disk.Original).Bytes) { Overwrite = overwrite };

    /// <summary>Returns what tells the targets from other disks that may get their names.</summary>
    /// <remarks>Virtual disks may have no WWN or serial number, and a reboot may swap their names.</remarks>
    public string IdentityOf(IReadOnlyList<DiskMapping> disks) =>
        Hardware.BootId
        + ':'
        + string.Join(
            ',',
            from disk in disks
            join device in Hardware.Devices on disk.Target equals device.Path
            select $"{device.Bytes}/{device.Wwn}/{device.Serial}"
        );

    private string? OtherPathTo(string target) =>
        Hardware.Devices.First(device => device.Path == target).Wwn is { } wwn
            ? Hardware
                .Devices.FirstOrDefault(other => other.Type == "disk" && other.Path != target && other.Wwn == wwn)
                ?.Path
            : null;

    private SharedDisk? SharedOn(string target) =>
        Shared.FirstOrDefault(shared =>
            BareMetalRestore
                .DevicesOn(target, Hardware.Devices)
                .Any(device =>
                    shared
                        .Identifiers.Intersect(
                            [device.Uuid, device.Wwn, device.Serial],
                            StringComparer.OrdinalIgnoreCase
                        )
                        .Any()
                )
        );
}
