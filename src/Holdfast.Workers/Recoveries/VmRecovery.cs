using Holdfast.Blocks.VirtualMachines;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Qemu;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries;

/// <summary>Runs a guest on the disks of a recovery, until it powers off or the recovery stops.</summary>
/// <param name="timeout">How long the guest gets to shut down.</param>
internal sealed class VmRecovery(RecoverySession session, RecoveryDisks disks, TimeSpan timeout)
{
    /// <returns>Whether the guest has powered off by itself.</returns>
    public async Task<bool> RunAsync(
        VmHardware hardware,
        string? vncPassword,
        Action<VirtualMachine, RecoveryStatus> ready
    )
    {
        var definition = new VmDefinition(
            session.State.Record!.Id,
            hardware,
            [.. disks.Disks.Select(disk => disk.NbdSocket)],
            Path.Join(session.State.DataPath, "uefi-variables.fd")
        )
        {
            VncPassword = vncPassword,
            SectorSizes = [.. disks.Disks.Select(disk => disk.SectorSize)],
        };
        if (definition.EffectiveDiskBus != hardware.DiskBus)
            session.Context.Warn(
                "A disk has sectors of 4096 bytes, which qemu's SATA controller lacks, so the disks are NVMe."
            );

        var time = session.Context.Time;
        var unclean = new UncleanShutdownMarker(session.State.Path);
        unclean.Set();
        await using var vm = await VirtualMachine.StartAsync(definition, disks.Disks[0], time, session.Stopping);
        VmTexts.WarnOfEmulation(vm, session.Context.Warn);
        var location = definition.Hardware.Vnc is { } vnc ? $"vnc://{vnc}" : null;
        var status = session.Serve(
            status => disks.Describe(status) with { Location = location },
            (command, token) => HandleAsync(vm, command, token)
        );
        ready(vm, status);

        // Throws if a disk dies.
        await await Task.WhenAny(vm.Stopped, disks.WaitAsync(session.Stopping));
        if (!vm.Stopped.IsCompleted && timeout > TimeSpan.Zero)
        {
            await vm.PressPowerButtonAsync(CancellationToken.None);
            await Task.WhenAny(vm.Stopped, Task.Delay(timeout, time, CancellationToken.None));
        }

        if (!await vm.IsPoweredOffAsync(CancellationToken.None))
        {
            session.Context.Warn(
                $"The guest did not shut down within {Durations.Format(timeout)}, so its power was cut."
            );
            return false;
        }

        unclean.Clear();
        return true;
    }

    private async Task<RecoveryReply?> HandleAsync(
        VirtualMachine vm,
        RecoveryCommand command,
        CancellationToken cancellationToken
    )
    {
        switch (command)
        {
            case RecoveryCommand.Screenshot:
                return new() { Png = (await vm.Console.CaptureAsync(cancellationToken)).ToPng() };
            case RecoveryCommand.SendKeys send:
                await vm.Console.SendAsync(Keystrokes.Parse(send.Text ?? "", send.Keys ?? []), cancellationToken);
                return new() { Message = "The keys were sent." };
            default:
                return await disks.HandleAsync(command, cancellationToken);
        }
    }
}
