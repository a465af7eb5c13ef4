using System.Net;

namespace Holdfast.Linux.Qemu;

public enum Firmware
{
    Auto,
    Bios,
    Uefi,
}

public enum Accelerator
{
    Auto,
    Kvm,

    /// <summary>qemu's processor emulation.</summary>
    Tcg,
}

public enum DiskBus
{
    Sata,
    Virtio,
    Scsi,
    Nvme,
}

public enum NicModel
{
    E1000e,
    Virtio,
}

/// <summary>The virtual hardware that a user chooses. The defaults need no special drivers in the guest.</summary>
public sealed record VmHardware
{
    /// <summary>The number of ports of the SATA controller.</summary>
    public const int MaxDisks = 6;
    public const int MaxCpus = 255;
    public const long MinMemoryBytes = 16L << 20;
    public const long MaxMemoryBytes = 4L << 40;
    public const int FirstVncPort = 5900;

    public Firmware Firmware { get; init; }

    public Accelerator Accelerator { get; init; }

    public long MemoryBytes { get; init; } = 2L << 30;

    public int Cpus { get; init; } = 2;

    public DiskBus DiskBus { get; init; }

    /// <summary>Gets the network; null for an isolated machine, which has no network card.</summary>
    public VmNetwork? Network { get; init; }

    /// <summary>Gets further network cards, which have given MAC addresses.</summary>
    public IReadOnlyList<VmCard> Cards { get; init; } = [];

    public IPEndPoint? Vnc { get; init; }
}

/// <param name="Bridge">The host's bridge to connect to; null for NAT in user space.</param>
public sealed record VmNetwork(NicModel Nic, string? Bridge);
