using System.Globalization;
using System.Net;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Reads a valid <c>virtual-machine</c> resource. The hardware depends on nothing else, so it is equal on all nodes.</summary>
internal static class GuestSettings
{
    // Changing either default would change the hardware of existing guests, and break their migration in an upgrade.
    public const string DefaultMachine = "pc-q35-7.2";
    public const string DefaultCpuModel = CpuModels.Baseline;
    public const string GuestAgentKey = "guest-agent";
    public const string GuestAgentTimeoutKey = "guest-agent-timeout";
    public const string CdRomKey = "cdrom";
    public const string FirstBootKey = "boot-from";
    public const string TabletKey = "tablet";
    public const string SafeTcgMigrationKey = "safe-tcg-migration";

    private const string NatMacAddress = "52:54:00:12:34:56";

    public static VmDefinition DefinitionOf(ResourceSpec resource, string id) =>
        new(id, HardwareOf(resource), [], resource.Text("uefi-variables") ?? "")
        {
            Images = [.. resource.Phrases("disks").Select(DiskImage.FromName)],
            MachineType = resource.Text("machine") ?? DefaultMachine,
            CpuModel = resource.Text("cpu-model") ?? DefaultCpuModel,
            MacAddress = resource.Text("mac") ?? NatMacAddress,
            ExitsAtPowerOff = true,
            PausesOnFaults = true,
            CdRom = resource.Text(CdRomKey),
            BootsFromCdRom = resource.Text(FirstBootKey) == CdRomKey,
            HasTablet = IsOn(resource, TabletKey),
            PadsMemory = IsOn(resource, SafeTcgMigrationKey),
        };

    /// <summary>The files that every owner must share, as normalized paths.</summary>
    public static IEnumerable<string> FilesOf(ResourceSpec resource) =>
        resource
            .Phrases("disks")
            .Concat([resource.Text("uefi-variables"), resource.Text(CdRomKey)])
            .OfType<string>()
            .Select(Path.GetFullPath);

    public static bool HasGuestAgent(ResourceSpec resource) => IsOn(resource, GuestAgentKey);

    /// <summary>How long the guest agent may be silent before the guest has failed.</summary>
    public static TimeSpan GuestAgentTimeoutOf(ResourceSpec resource) =>
        resource.Duration(GuestAgentTimeoutKey, TimeSpan.MaxValue);

    /// <summary>Whether qemu can lose writes to memory in a migration; see <see cref="VmDefinition.PadsMemory"/>.</summary>
    public static bool MigratesUnsafely(ResourceSpec resource) =>
        resource.Text("accel") == "tcg" && !IsOn(resource, SafeTcgMigrationKey);

    public static long BytesPerSecondOf(ResourceSpec resource) =>
        resource.Text("migration-bandwidth") is { } text && ByteSize.TryParseRate(text, out var rate)
            ? rate
            : 128 << 20;

    public static TimeSpan MigrationTimeoutOf(ResourceSpec resource) =>
        resource.Duration("migration-timeout", TimeSpan.FromMinutes(30));

    private static bool IsOn(ResourceSpec resource, string key) => Booleans.Parse(resource.Text(key)) == true;

    private static VmHardware HardwareOf(ResourceSpec resource)
    {
        var defaults = new VmHardware();
        return new()
        {
            Firmware = resource.Text("uefi-variables") is null ? Firmware.Bios : Firmware.Uefi,
            Accelerator = Choice("accel", Accelerator.Kvm),
            MemoryBytes =
                resource.Text("memory") is { } size && ByteSize.TryParse(size, out var bytes)
                    ? bytes
                    : defaults.MemoryBytes,
            Cpus = resource.Text("cpus") is { } cpus ? int.Parse(cpus, CultureInfo.InvariantCulture) : defaults.Cpus,
            DiskBus = Choice("disk-bus", defaults.DiskBus),
            Network = resource.Text("network") is null or "none"
                ? null
                : new(Choice("nic", NicModel.E1000e), VmKeys.BridgeOf(resource)),
            Vnc = resource.Text("vnc") is { } vnc ? IPEndPoint.Parse(vnc) : null,
        };

        T Choice<T>(string key, T otherwise)
            where T : struct, Enum =>
            resource.Text(key) is { } text ? Enum.Parse<T>(text, ignoreCase: true) : otherwise;
    }
}
