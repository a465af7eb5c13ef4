using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Mounts;

/// <summary>A mounted file system that the leash answers for.</summary>
internal sealed class MountUnit(MountRequest request) : UnitEntry(request.Unit, UnitKind.Mount, request.Warrant, request.Tag)
{
    private int _rootFd = -1;
    private int _cutFd = -1;
    private DeviceDrain? _drain;
    private bool _isShutDown;
    private volatile bool _isDrained;

    /// <summary>Gets whether the file system is shut down and its device has completed every write.</summary>
    public bool IsDrained => _isDrained;

    /// <summary>Gets whether it is on a replicated disk, whose next owner receives none of its writes.</summary>
    public bool IsReplicated { get; } = ReplicatedMounts.IsReplicated(request.Device);

    /// <summary>Gets or sets the mounted thing, with its paths ready for the kernel; its target is without links once that was looked for.</summary>
    public FileSystemMount Mount { get; set; } = new(request.Device, request.Target);

    /// <summary>Gets or sets the thread that ends it.</summary>
    public MountKeeper? Keeper { get; set; }

    /// <summary>Gets or sets the last time that it was held still. Under the gate.</summary>
    public Freeze? Freeze { get; set; }

    /// <summary>Takes the descriptor of the mounted root in care. It is what the kill path works through, since a path could lead elsewhere by then.</summary>
    public void Keep(int rootFd)
    {
        _drain = new DeviceDrain(Mount);
        Interlocked.Exchange(ref _rootFd, rootFd);
    }

    /// <summary>After the shutdown, completes the writes that the device already had. Waits for the disk.</summary>
    public void Drain() => _isDrained = _isDrained || (_isShutDown && _drain!.TryDrain());

    /// <summary>Gives the descriptor to the caller, who closes it: while it is open nothing can be unmounted.</summary>
    public int TakeRoot() => Interlocked.Exchange(ref _rootFd, -1);

    /// <summary>Cuts the file system off from its device, so that no dirty page is written from now on. Waits for the disk to take note of that, so not from the guard. Repeating it does no harm.</summary>
    public void ShutDown()
    {
        var root = TakeRoot();
        if (root < 0) return;
        _isShutDown = FileSystemMount.ShutDown(root);
        Close(Interlocked.Exchange(ref _cutFd, root));
    }

    /// <summary>
    /// Thaws it, after it was shut down, whoever froze it: unmounted while frozen, its device would never be free again, and what waits for it could
    /// not be killed. It may wait. Until then the unmount finds it busy.
    /// </summary>
    public void ThawWhenShutDown()
    {
        var root = Interlocked.Exchange(ref _cutFd, -1);
        if (root >= 0) FileSystemMount.Thaw(root);
        Close(root);
    }

    private static void Close(int descriptor)
    {
        if (descriptor >= 0) Libc.close(descriptor);
    }
}
