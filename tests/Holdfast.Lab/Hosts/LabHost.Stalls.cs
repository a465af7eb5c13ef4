using Holdfast.Lab.Disks;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Hosts;

/// <content>Faults that hold something still and later let it continue.</content>
public sealed partial class LabHost
{
    private readonly List<int> _paused = [];

    /// <summary>
    /// Pauses the host as a hypervisor does for a snapshot: no process runs and no frame leaves it, while its clocks
    /// keep running. Returns when it took effect.
    /// </summary>
    public async Task<TimeSpan> PauseAsync()
    {
        // Repeated, because a process may fork between the search and the signal.
        while (Find(_ => true).Except(_paused).ToList() is [_, ..] running)
        {
            running.ForEach(process => Libc.kill(process, (int)Signal.Stop));
            _paused.AddRange(running);
        }

        var paused = BootClock.Now;
        await Task.WhenAll(Ports.Select(port => _lab.FilterAsync(port, OneWay.Out)));
        return paused;
    }

    /// <summary>Ends the pause. Returns when it took effect.</summary>
    public async Task<TimeSpan> ResumeAsync()
    {
        await Task.WhenAll(Ports.Select(port => _lab.FilterAsync(port, lost: null)));
        // Children first: nsenter stops itself again when it finds its child stopped.
        foreach (var process in Enumerable.Reverse(_paused))
        {
            if (ProcFs.HostNetworkOf(process) == Network.Inode)
                Send(process, Signal.Continue);
        }

        _paused.Clear();
        return BootClock.Now;
    }

    /// <summary>Stops the host's etcd member.</summary>
    public void StallStore() => SignalStore(Signal.Stop);

    /// <summary>Lets the host's etcd member continue.</summary>
    public void ResumeStore() => SignalStore(Signal.Continue);

    /// <summary>Makes all I/O to the disk at <c>/var/lib/holdfast</c> wait.</summary>
    public void StallStateDisk()
    {
        _lab.HasFault = true;
        _doors[0].Halt();
    }

    /// <summary>Lets I/O to the state disk continue.</summary>
    public void ResumeStateDisk() => _doors[0].GoOn();

    /// <summary>Makes all I/O to the data disk wait.</summary>
    public void StallDataDisk()
    {
        _lab.HasFault = true;
        _doors[^1].Halt();
    }

    /// <summary>Lets I/O to the data disk continue.</summary>
    public void ResumeDataDisk() => _doors[^1].GoOn();

    /// <summary>Makes all I/O to the shared disks wait, until the host resets or loses power.</summary>
    public void StallSharedDisks()
    {
        _lab.HasFault = true;
        _doors[1..].ForEach(door => door.Halt());
        _ = CutDisksOnResetAsync(InitId, [.. _doors]);
    }

    // A real reset drops pending I/O. Here process 1 would wait for it, so the disks are cut once that is exiting.
    private async Task CutDisksOnResetAsync(int init, DiskDoor[] doors)
    {
        while (ProcFs.CommandLine(init).Length > 0)
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System);
        if (IsOn && InitId == init)
            await Task.WhenAll(doors.Select(door => door.CutAsync()));
    }

    private void SignalStore(Signal signal)
    {
        foreach (var member in Find(ProductProcess.Etcd))
            Send(member, signal);
    }
}
