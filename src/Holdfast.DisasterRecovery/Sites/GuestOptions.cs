using System.Globalization;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Linux.Qemu;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>The options that <c>recover nodes</c> and <c>recover site</c> share.</summary>
/// <param name="Nodes">The nodes to run; null for all that are lost.</param>
/// <param name="Bridges">The appliance's bridge for a node's network interface, by the interface's name.</param>
internal sealed record GuestOptions(
    IReadOnlyList<string>? Nodes,
    IReadOnlyDictionary<string, string> Bridges,
    GuestHardware Hardware
)
{
    private static readonly string[] Buses = ["virtio", "sata", "scsi", "nvme"];

    public static IReadOnlyList<ScenarioOption> All { get; } =
    [
        new("nodes", "Nodes", "The nodes to run, separated by commas. Default: all that are lost.", "NODE,…"),
        new(
            "bridges",
            "Bridges",
            "This machine's bridge for each network interface of the nodes, such as eno1=br0,eno2=br1. "
                + "Default: the bridge that has an address in the interface's subnet.",
            "INTERFACE=BRIDGE,…"
        ),
        new("memory", "Memory", "The memory of each virtual machine. Default: 2G.", "SIZE"),
        new("cpus", "Processors", "The processors of each virtual machine. Default: 2.", "N"),
        new("disk-bus", "Disk controller", "virtio (the default), sata, scsi or nvme.", "BUS") { Suggestions = Buses },
    ];

    /// <exception cref="HoldfastException">Code <c>recover.option</c>.</exception>
    public static GuestOptions Read(IReadOnlyDictionary<string, string> options)
    {
        var defaults = new VmHardware();
        var (memory, cpus, bus) = (
            defaults.MemoryBytes,
            defaults.Cpus,
            options.GetValueOrDefault("disk-bus", Buses[0])
        );
        if (
            options.TryGetValue("memory", out var size)
            && !(ByteSize.TryParse(size, out memory) && memory is >= 256 << 20 and <= VmHardware.MaxMemoryBytes)
        )
            throw ScenarioErrors.InvalidOption("memory", "must be a size from 256M to 4T.");
        if (
            options.TryGetValue("cpus", out var count)
            && !(int.TryParse(count, CultureInfo.InvariantCulture, out cpus) && cpus is >= 1 and <= VmHardware.MaxCpus)
        )
            throw ScenarioErrors.InvalidOption("cpus", $"must be a number from 1 to {VmHardware.MaxCpus}.");
        if (!Buses.Contains(bus))
            throw ScenarioErrors.InvalidOption("disk-bus", $"must be {string.Join(" or ", Buses)}.");

        Dictionary<string, string> bridges = [];
        foreach (var item in Items("bridges") ?? [])
        {
            if (item.Split('=') is not [[_, ..] card, [_, ..] bridge] || !bridges.TryAdd(card, bridge))
                throw ScenarioErrors.InvalidOption(
                    "bridges",
                    $"'{item}' must have the form INTERFACE=BRIDGE, once for each interface."
                );
        }

        return new(Items("nodes")?.Distinct().ToList(), bridges, new(memory, cpus, bus));

        string[]? Items(string name) => options.GetValueOrDefault(name)?.Split(',', StringSplitOptions.TrimEntries);
    }
}
