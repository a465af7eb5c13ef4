using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The hardware keys that <c>virtual-machine</c> and <c>snapshot-vm</c> share.</summary>
internal static partial class VmKeys
{
    public static RecoveryKey NoAuth { get; } =
        RecoveryKey.Flag(
            ServerAccess.Key,
            "Let anyone who can connect to vnc control the VM, also on loopback: yes or no (the default)."
        ) with
        {
            Option = null,
            SinceFormat = ServerAccess.SinceFormat,
        };

    public static RecoveryKey Memory { get; } =
        new("memory", "The guest's memory, from 16M to 4T. The default is 2G.")
        {
            Requirement = text =>
                ByteSize.TryParse(text, out var bytes)
                && bytes is >= VmHardware.MinMemoryBytes and <= VmHardware.MaxMemoryBytes
                    ? null
                    : "a size from 16M to 4T",
        };

    public static RecoveryKey Cpus { get; } =
        RecoveryKey.Number("cpus", "The number of processors. The default is 2.", 1, VmHardware.MaxCpus);

    public static RecoveryKey DiskBus { get; } =
        RecoveryKey.Choice(
            "disk-bus",
            "The disk controller: sata (the default), virtio, scsi or nvme.",
            "sata",
            "virtio",
            "scsi",
            "nvme"
        );

    public static RecoveryKey Network { get; } =
        new("network", "The guest's network: none (the default), user (NAT) or bridge:NAME.")
        {
            Requirement = text => NetworkPattern().IsMatch(text) ? null : "none, user or bridge:NAME",
        };

    public static RecoveryKey Nic { get; } =
        RecoveryKey.Choice("nic", "The network card: e1000e (the default) or virtio.", "e1000e", "virtio");

    public static string? BridgeOf(ResourceSpec resource) =>
        resource.Text(Network.Name)?.Split("bridge:") is ["", var name] ? name : null;

    public static IEnumerable<(string Key, string Message)> RequireBridge(ResourceSpec resource, NodeName node) =>
        BridgeOf(resource) is { } bridge && !Directory.Exists($"/sys/class/net/{bridge}/bridge")
            ? [(Network.Name, $"there is no bridge {bridge} on node {node}.")]
            : [];

    [GeneratedRegex(@"^(none|user|bridge:[A-Za-z0-9_.-]{1,15})\z")]
    private static partial Regex NetworkPattern();
}
