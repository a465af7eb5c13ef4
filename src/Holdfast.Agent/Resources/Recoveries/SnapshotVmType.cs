using System.Net;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary><c>snapshot-vm</c>: a virtual machine that boots from snapshots, by <c>holdfast vm start</c>.</summary>
internal sealed class SnapshotVmType() : RecoveryResourceType("snapshot-vm", RecoveryKind.Vm, Keys)
{
    private const int MostDisks = 6;

    private static readonly TimeSpan DefaultShutdownTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PowerOffTime = TimeSpan.FromSeconds(5);

    private static readonly RecoveryKey[] Keys =
    [
        RecoveryKey.Argument("snapshot", "The snapshot of the boot disk, or a list of up to six disks.") with
        {
            Shape = PropertyShape.Phrases,
            IsRequired = true,
        },
        RecoveryKeys.State,
        RecoveryKeys.ImageFormat,
        RecoveryKeys.SectorSize,
        RecoveryKey.Choice("firmware", "The firmware: auto (the default), bios or uefi.", "auto", "bios", "uefi"),
        VmKeys.Memory,
        VmKeys.Cpus,
        VmKeys.DiskBus,
        VmKeys.Network,
        VmKeys.Nic,
        new("cards", $"Further virtio network cards, each as {VmCard.Form}.")
        {
            Option = "--card",
            Shape = PropertyShape.Phrases,
            Requirement = text => VmCard.Parse(text) is null ? VmCard.Form : null,
        },
        RecoveryKey.Directory(
            "base",
            "A raw disk that was already built from the machine backup. The first start moves it into the state directory."
        ),
        RecoveryKey.Choice("accel", "The accelerator: auto (the default), kvm or tcg.", "auto", "kvm", "tcg"),
        new("vnc", "The ADDRESS:PORT of a VNC server for the screen. The default is none.")
        {
            Requirement = text =>
                IPEndPoint.TryParse(text, out var endpoint) && endpoint.Port >= 5900
                    ? null
                    : "ADDRESS:PORT with a port of at least 5900",
        },
        RecoveryKey.File("vnc-password-file", "A file with the VNC password. vnc needs it, or no-auth."),
        VmKeys.NoAuth,
        new(
            "shutdown-timeout",
            "How long the guest may take to shut down before it is powered off. The default is 10s."
        )
        {
            Requirement = text => Durations.TryParse(text, out _) ? null : "a duration such as 30s",
        },
    ];

    protected override IEnumerable<string> CommandOf(RoleSpec role, ResourceSpec resource) =>
        [
            "vm",
            "start",
            .. resource.Phrases("snapshot"),
            .. ServerAccess.IsOpen(resource) ? ["--no-auth"] : (string[])[],
        ];

    protected override IEnumerable<(string Key, string Message)> ValidateKeys(RoleSpec role, ResourceSpec resource)
    {
        if (resource.Phrases("snapshot").Length > MostDisks)
            yield return ("snapshot", $"names more than {MostDisks} disks.");
        if (resource.Phrases("cards").Length > VmCard.MaxCards)
            yield return ("cards", $"names more than {VmCard.MaxCards} cards.");
        foreach (var problem in ServerAccess.Validate(role, resource))
            yield return (ServerAccess.Key, problem.Message);
        if (resource.Duration("shutdown-timeout", DefaultShutdownTimeout) > resource.StopTimeout - PowerOffTime)
            yield return ("stop-timeout", "must be at least 5s longer than shutdown-timeout, or qemu would be killed.");
    }

    protected override IEnumerable<(string Key, string Message)> CheckNode(
        RoleSpec role,
        ResourceSpec resource,
        NodeName node
    ) =>
        RequireProgram("qemu-system-x86_64", "qemu-system-x86", node)
            .Concat(RequireProgram("qemu-img", "qemu-utils", node))
            .Concat(VmKeys.RequireBridge(resource, node));
}
