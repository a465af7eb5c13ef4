using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using Holdfast.Protection.Inventory;
using Holdfast.Protection.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Machines;

/// <summary>Describes the machine that this process runs on.</summary>
public static class MachineProbe
{
    public static bool IsUefi => Directory.Exists("/sys/firmware/efi");

    public static string Architecture => RuntimeInformation.OSArchitecture.ToString();

    public static async Task<IReadOnlyList<MachineDevice>> DevicesAsync(TimeProvider time, CancellationToken token) =>
        Describe((await VolumeReader.ProbeAsync(time, token)).Devices);

    /// <summary>Returns the volume group of each LVM physical volume, by its path. Empty without LVM.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> VolumeGroupsAsync(CancellationToken cancellationToken)
    {
        var report = File.Exists("/sbin/lvm")
            ? await Tool.RunAsync(
                "lvm",
                ["pvs", "--readonly", "--noheadings", "--options", "pv_name,vg_name"],
                cancellationToken
            )
            : "";
        return report
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields.Length == 2)
            .DistinctBy(fields => fields[0])
            .ToDictionary(fields => fields[0], fields => fields[1]);
    }

    public static IReadOnlyList<MachineInterface> Interfaces() =>
        [
            .. from card in NetworkInterface.GetAllNetworkInterfaces()
            where card.NetworkInterfaceType != NetworkInterfaceType.Loopback
            orderby card.Name
            select new MachineInterface(
                card.Name,
                string.Join(':', card.GetPhysicalAddress().GetAddressBytes().Select(part => $"{part:x2}")),
                Path.Exists($"/sys/class/net/{card.Name}/device"),
                [.. card.GetIPProperties().UnicastAddresses.Select(one => $"{one.Address}/{one.PrefixLength}")]
            ),
        ];

    /// <exception cref="HoldfastException"><c>machine.needs-root</c>.</exception>
    public static void RequireRoot(string subject)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.needs-root",
                $"{subject} needs root.",
                "Use sudo, or set user: root in the job or policy."
            );
        }
    }

    internal static async Task<MachineDescription> DescribeAsync(
        MachineOptions options,
        SourceFilter filter,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var (devices, mounts) = await VolumeReader.ProbeAsync(time, cancellationToken);
        var selection = new VolumeSelection(devices, options.SharedDisks, filter, VolumeReader.RealPath);
        var (volumes, excluded) = selection.Select(mounts);
        return new()
        {
            Version = options.Sealer is null ? MachineDescription.UnsealedVersion : MachineDescription.NewestVersion,
            RecoveryKey = options.Sealer?.RecoveryKey,
            Hostname = HostName.Current,
            Architecture = Architecture,
            Uefi = IsUefi,
            KernelRelease = (await File.ReadAllTextAsync("/proc/sys/kernel/osrelease", cancellationToken)).Trim(),
            KernelCommandLine = (await File.ReadAllTextAsync("/proc/cmdline", cancellationToken)).Trim(),
            Node = MachineNode.Read(options.StateDirectory),
            Devices = Describe(devices),
            Volumes = volumes,
            Excluded = excluded,
            SharedDisks = selection.IdentifyShared(),
            Interfaces = Interfaces(),
        };
    }

    private static List<MachineDevice> Describe(IReadOnlyList<BlockDevice> devices) =>
        [
            .. from device in devices
            let parents = devices.Where(parent => device.Parents.Contains(parent.KernelName))
            select new MachineDevice(device.Path, device.Type, device.Bytes, [.. parents.Select(parent => parent.Path)])
            {
                StartSector = device.StartSector,
                FileSystem = device.FileSystem,
                Uuid = device.Uuid,
                Label = device.Label,
                PartitionUuid = device.PartitionUuid,
                PartitionType = device.PartitionType,
                Serial = device.Serial,
                Wwn = device.Wwn,
            },
        ];
}
