using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Linux.Qemu;

namespace Holdfast.Cli.VirtualMachines;

/// <summary>The disks and the hardware, which <c>vm start</c> and <c>vm verify</c> share.</summary>
internal sealed class VmOptions
{
    private readonly Argument<string[]> _snapshots = new("SNAPSHOT")
    {
        Description =
            "An image snapshot: its ID or ID prefix, or latest. The first is the boot disk. "
            + "For a backup of running VMs, add :ROLE or :PATH of one disk.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string?> _firmware = Arguments.Text(
        "--firmware",
        "auto, bios or uefi. The default, auto, decides by the partition table.",
        "TYPE"
    );

    private readonly Option<string?> _memory = Arguments.Text(
        "--memory",
        "The guest's memory. The default is 2G.",
        "SIZE"
    );

    private readonly Option<int?> _cpus = new("--cpus")
    {
        Description = "The number of processor cores. The default is 2.",
        HelpName = "N",
    };

    private readonly Option<string?> _diskBus = Arguments.Text(
        "--disk-bus",
        "The disk controller: sata, virtio, scsi (virtio-scsi) or nvme. The default is sata.",
        "BUS"
    );

    private readonly Option<string?> _accelerator = Arguments.Text(
        "--accel",
        "auto, kvm or tcg (emulation). The default, auto, uses KVM if it is usable.",
        "TYPE"
    );

    /// <summary>Reads an option whose values are the names of an enum. The first is the default.</summary>
    public static T Choice<T>(Invocation run, Option<string?> option)
        where T : struct, Enum
    {
        var choices = Enum.GetValues<T>().ToDictionary(value => value.ToString().ToLowerInvariant());
        return run.Get(option) is not { } text ? default
            : choices.TryGetValue(text, out var choice) ? choice
            : throw Invalid(run, option, $"Use {string.Join(" or ", choices.Keys)}.");
    }

    public static UsageException Invalid<T>(Invocation run, Option<T> option, string hint) =>
        new("vm-option", $"{option.Name} cannot be '{run.Get(option)}'.", hint);

    public Verb AddTo(Verb command)
    {
        command.Add(_snapshots);
        foreach (var option in (Option[])[_firmware, _memory, _cpus, _diskBus, _accelerator])
            command.Add(option);
        return command;
    }

    public string[] ReadSnapshots(Invocation run) =>
        run.Get(_snapshots) switch
        {
            { Length: > VmHardware.MaxDisks } => throw new UsageException(
                "vm-disks",
                $"A VM has at most {VmHardware.MaxDisks} disks.",
                "Name fewer snapshots."
            ),
            var names => names,
        };

    public VmHardware ReadHardware(Invocation run)
    {
        var defaults = new VmHardware();
        var memory = defaults.MemoryBytes;
        if (run.Get(_memory) is { } size && !ByteSize.TryParse(size, out memory))
            memory = 0;
        if (memory is < VmHardware.MinMemoryBytes or > VmHardware.MaxMemoryBytes)
            throw Invalid(run, _memory, "Use a size from 16M to 4T.");
        if (run.Get(_cpus) is < 1 or > VmHardware.MaxCpus)
            throw Invalid(run, _cpus, $"Use a number from 1 to {VmHardware.MaxCpus}.");
        return new()
        {
            Firmware = Choice<Firmware>(run, _firmware),
            Accelerator = Choice<Accelerator>(run, _accelerator),
            DiskBus = Choice<DiskBus>(run, _diskBus),
            MemoryBytes = memory,
            Cpus = run.Get(_cpus) ?? defaults.Cpus,
        };
    }
}
