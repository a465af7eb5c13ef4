using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary><c>virtual-machine</c>: a qemu guest with its disks on shared storage, which moves by live migration.</summary>
internal sealed partial class VirtualMachineType : IResourceType
{
    private const string UseRestart = "set 'migration: restart'";

    private static readonly RecoveryKey[] HardwareKeys =
    [
        RecoveryKey.File(
            "disks",
            "The image file of the boot disk, or a list of up to six. A name that ends in .qcow2 is qcow2; any other is raw."
        ) with
        {
            Shape = PropertyShape.Phrases,
            IsRequired = true,
        },
        VmKeys.Memory,
        VmKeys.Cpus,
        VmKeys.DiskBus,
        VmKeys.Network,
        VmKeys.Nic,
        new("mac", "The MAC address of the network card. Required with a bridge.")
        {
            Requirement = text => UnicastMac().IsMatch(text) ? null : "a unicast address such as 52:54:00:12:34:56",
        },
        RecoveryKey.Directory(
            "uefi-variables",
            "The file for the UEFI variables, beside the disks. It is created if missing. Without it, the firmware is BIOS."
        ),
        RecoveryKey.Choice("accel", "The accelerator: kvm (the default) or tcg (emulation).", "kvm", "tcg"),
        new(
            GuestProcessor.Key,
            "The processor model, which every owner must support, and any flags after commas, as in "
                + "Haswell-v4,+pcid,hv-relaxed. A new VM records the best model that its possible owners have."
        )
        {
            Requirement = text =>
                CpuModel().IsMatch(text)
                    ? null
                    : "a name from 'qemu-system-x86_64 -cpu help', and any flags after commas",
        },
        new("machine", $"The machine type, with its qemu version. The default is {GuestSettings.DefaultMachine}.")
        {
            Requirement = text =>
                Machine().IsMatch(text) ? null : $"a version of q35, such as {GuestSettings.DefaultMachine}",
        },
        RecoveryKey.Flag(
            GuestSettings.GuestAgentKey,
            "Whether the guest has a channel for qemu-guest-agent, which shuts it down, reports its addresses and health, and freezes its file systems for backups. The default is no."
        ) with
        {
            SinceFormat = 3,
        },
        RecoveryKey.File(GuestSettings.CdRomKey, "An ISO image for a CD-ROM drive. The default is no drive.") with
        {
            SinceFormat = 3,
        },
        RecoveryKey.Choice(
            GuestSettings.FirstBootKey,
            "What is first in the boot order: disk (the default) or cdrom. The other follows.",
            "disk",
            GuestSettings.CdRomKey
        ) with
        {
            SinceFormat = 3,
        },
        RecoveryKey.Flag(
            GuestSettings.TabletKey,
            "Whether the guest has a USB tablet, which keeps its pointer under the browser's. The default is no, except with vnc."
        ) with
        {
            SinceFormat = 3,
        },
        RecoveryKey.Flag(
            GuestSettings.SafeTcgMigrationKey,
            "Whether to work around a qemu defect that can corrupt the memory of an emulated guest in a live migration. The default is no."
        ) with
        {
            SinceFormat = 3,
        },
        new(
            "vnc",
            "The loopback ADDRESS:PORT of a VNC server for the screen, which needs no-auth. The default is none."
        )
        {
            Requirement = text =>
                IPEndPoint.TryParse(text, out var endpoint)
                && endpoint.Port >= VmHardware.FirstVncPort
                && IPAddress.IsLoopback(endpoint.Address)
                    ? null
                    : "a loopback address with a port of at least 5900, such as 127.0.0.1:5900",
        },
        VmKeys.NoAuth,
    ];

    private static readonly RecoveryKey[] InPlaceKeys =
    [
        new(
            GuestSettings.GuestAgentTimeoutKey,
            "How long a running guest agent may be silent before the guest is restarted, from 30s to 24h. The default is no limit."
        )
        {
            SinceFormat = 3,
            Requirement = text =>
                Durations.TryParse(text, out var limit) && limit.TotalSeconds is >= 30 and <= 24 * 3600
                    ? null
                    : "a duration from 30s to 24h",
        },
        RecoveryKey.Choice(
            VirtualMachineRoles.MigrationKey,
            "How the role moves: live (the default), or restart, which shuts the guest down.",
            "live",
            VirtualMachineRoles.Restart
        ),
        new("migration-bandwidth", "The bandwidth limit of a live migration, per second. The default is 128M.")
        {
            Requirement = text =>
                ByteSize.TryParseRate(text, out var rate) && rate >= 1 << 10 ? null : "a rate of at least 1K",
        },
        new("migration-timeout", "How long a live migration may take, from 1s to 24h. The default is 30m.")
        {
            Requirement = text =>
                Durations.TryParse(text, out var limit) && limit.TotalSeconds is >= 1 and <= 24 * 3600
                    ? null
                    : "a duration from 1s to 24h",
        },
    ];

    public static VirtualMachineType Instance { get; } = new();

    public string Name => VirtualMachineRoles.ResourceType;

    public int SinceFormat => 2;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [.. HardwareKeys.Select(key => key.Rule), .. InPlaceKeys.Select(key => key.Rule with { InPlace = true })];

    public IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        from key in HardwareKeys.Concat(InPlaceKeys)
        let text = resource.Text(key.Name)
        let format = key.Name == GuestProcessor.Key && text?.Contains(',', StringComparison.Ordinal) == true
            ? GuestProcessor.FlagsFormat
            : key.SinceFormat
        where format is not null && text is not null
        select (key.Name, format.Value);

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        List<(string, string)> invalid =
        [
            .. HardwareKeys
                .Concat(InPlaceKeys)
                .SelectMany(key => key.Validate(resource), (key, message) => (key.Name, message)),
        ];
        return RecoveryResourceType.AsProblems(
            role,
            resource,
            invalid.Count > 0 ? invalid : ValidateCombination(role, resource)
        );
    }

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        var problems = CheckHost(resource, context.Node)
            .Concat(VmKeys.RequireBridge(resource, context.Node))
            .Concat(CheckFiles("disks", ImageChecks.CheckDisk))
            .Concat(CheckFiles(GuestSettings.CdRomKey, ImageChecks.CheckCdRom))
            .ToList();

        // A role stays editable after an older node has joined.
        var isKnown =
            context.Present?.PossibleOwners.SequenceEqual(role.PossibleOwners) == true
            && Known(GuestProcessor.Key).SequenceEqual(resource.Phrases(GuestProcessor.Key))
            && Known("accel").SequenceEqual(resource.Phrases("accel"));
        if (
            problems.Count == 0
            && !isKnown
            && resource.Text(GuestProcessor.Key) is { } model
            && await GuestProcessor.FindObstacleAsync(resource, cancellationToken) is { } obstacle
        )
            problems.Add(
                (GuestProcessor.Key, $"is {model}, which node {context.Node} cannot run ({obstacle}); name another.")
            );
        return RecoveryResourceType.AsProblems(role, resource, problems);

        // A file that the role already uses is not read: its first bytes are the guest's, and its storage may be down.
        IEnumerable<(string, string)> CheckFiles(string key, Func<string, NodeName, string?> check) =>
            from path in resource.Phrases(key).Except(Known(key))
            where RoleDisks.Find(role, resource, path) is null
            where !context.UnavailablePaths.Any(volume => RoleDisks.IsWithin(path, volume))
            let problem = check(path, context.Node)
            where problem is not null
            select (key, problem);

        IEnumerable<string> Known(string key) =>
            context.Present?.Resources.Where(old => old.Type == Name).SelectMany(old => old.Phrases(key)) ?? [];
    }

    public IResource Create(ResourceContext context) =>
        new VirtualMachineResource(
            context,
            context.Migrations ?? throw new InvalidOperationException("Virtual machines run only in an agent.")
        );

    private static IEnumerable<(string Key, string Message)> ValidateCombination(RoleSpec role, ResourceSpec resource)
    {
        var disks = resource.Phrases("disks");
        if (disks.Length > VmHardware.MaxDisks)
            yield return ("disks", $"names more than {VmHardware.MaxDisks} disks.");
        foreach (var twice in disks.CountBy(path => path).Where(count => count.Value > 1))
            yield return ("disks", $"names {twice.Key} more than once.");
        if (VmKeys.BridgeOf(resource) is not null && resource.Text("mac") is null)
            yield return (
                "mac",
                "is missing. A guest on a bridge needs an address that is unique in its network, such as 52:54:00:12:34:56."
            );
        foreach (var problem in ValidateDependentKeys(resource))
            yield return problem;
        if (role.Mode == RoleMode.Everywhere)
            yield return ("type", "is virtual-machine, which can be on one node only; this role runs everywhere.");
        if (role.Resources.Any(other => other.Type == Postgres.PostgresKeys.Type))
            yield return (
                "type",
                "is virtual-machine, which cannot be in the role of a replicated database; give it its own role."
            );
        if (role.Resources.First(other => other.Type == resource.Type) is var first && first.Name != resource.Name)
            yield return (
                "type",
                $"is virtual-machine, and so is {first.Name}; give each virtual machine its own role."
            );
        if (!VirtualMachineRoles.MigratesLive(resource))
            yield break;

        if (resource.Text("disk-bus") == "nvme")
            yield return ("disk-bus", $"is nvme, which qemu cannot migrate; choose another bus, or {UseRestart}.");
        foreach (var path in GuestSettings.FilesOf(resource))
        {
            if (
                role.Resources.FirstOrDefault(other =>
                    RoleDisks.FolderOf(other) is { } top && RoleDisks.IsWithin(path, top)
                ) is
                { } disk
            )
                yield return (
                    VirtualMachineRoles.MigrationKey,
                    $"is live, but {path} is on {disk.Name}, which one node mounts at a time; use a shared volume, or {UseRestart}."
                );
        }
    }

    private static IEnumerable<(string Key, string Message)> ValidateDependentKeys(ResourceSpec resource)
    {
        var (disks, cdRom) = (resource.Phrases("disks"), resource.Text(GuestSettings.CdRomKey));
        if (cdRom is null && resource.Text(GuestSettings.FirstBootKey) == GuestSettings.CdRomKey)
            yield return (GuestSettings.FirstBootKey, "is cdrom, but there is no drive; name an ISO image in 'cdrom'.");
        if (cdRom is not null && disks.Contains(cdRom))
            yield return (GuestSettings.CdRomKey, $"is {cdRom}, which is also in 'disks'.");
        if (cdRom is not null && disks.Length == VmHardware.MaxDisks && resource.Text("disk-bus") is null or "sata")
            yield return (
                GuestSettings.CdRomKey,
                "needs a SATA port, but the disks use all six; choose another 'disk-bus', or remove a disk."
            );
        if (resource.Text(GuestSettings.GuestAgentTimeoutKey) is not null && !GuestSettings.HasGuestAgent(resource))
            yield return (GuestSettings.GuestAgentTimeoutKey, "needs 'guest-agent: on'.");
    }

    private static IEnumerable<(string Key, string Message)> CheckHost(ResourceSpec resource, NodeName node)
    {
        if (CommandCheck.FindProgram(GuestUnit.Program) is null)
            yield return (
                "type",
                $"there is no program '{GuestUnit.Program}' on node {node}; install the Debian package qemu-system-x86."
            );
        if (resource.Text("accel") != "tcg" && Kvm.FindObstacle() is { } obstacle)
            yield return (
                "accel",
                $"KVM cannot be used on node {node}: {obstacle}; fix that, or set 'accel: tcg' for emulation."
            );
        if (resource.Text("uefi-variables") is not null && !File.Exists(Ovmf.Code))
            yield return (
                "uefi-variables",
                $"there is no UEFI firmware on node {node}; install the Debian package ovmf."
            );
    }

    [GeneratedRegex(@"^[0-9a-f][02468ace](:[0-9a-f]{2}){5}\z", RegexOptions.IgnoreCase)]
    private static partial Regex UnicastMac();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}(,[+-]?[a-z0-9][a-z0-9_.-]{0,39}(=[a-z0-9]{1,20})?){0,64}\z")]
    private static partial Regex CpuModel();

    [GeneratedRegex(@"^pc-q35-[A-Za-z0-9.-]{1,32}\z")]
    private static partial Regex Machine();
}
