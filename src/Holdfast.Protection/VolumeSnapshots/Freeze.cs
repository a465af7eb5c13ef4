using Holdfast.Linux.Native;
using Holdfast.Protection.Native;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Holds a file system still: whoever writes to it waits. A guard of its own thaws it whatever becomes of this process.</summary>
/// <remarks>
/// The <see cref="ThawGuard"/> starts before the freeze.
/// Should both be killed at once (a cgroup, a PID namespace), the note that was made before the freeze lets the next start thaw: <see cref="FreezeNotes"/>.
/// </remarks>
public sealed class Freeze : IAsyncDisposable
{
    private readonly ThawGuard _guard;
    private readonly FileStream _note;

    private Freeze(ThawGuard guard, FileStream note) => (_guard, _note) = (guard, note);

    /// <summary>Freezes the file system mounted at a place.</summary>
    /// <param name="mount">Where it is mounted.</param>
    /// <param name="deadline">When it is thawed. It counts from this call, not from its return.</param>
    /// <param name="notes">Where a note is made for the next start; never on the file system itself.</param>
    /// <param name="cancellationToken">Ends the wait for the guard.</param>
    /// <exception cref="HoldfastException"><c>freeze.unsafe</c>: something this process needs is on it; <c>freeze.failed</c>.</exception>
    public static async Task<Freeze> BeginAsync(string mount, TimeSpan deadline, FreezeNotes notes, CancellationToken cancellationToken)
    {
        RefuseOwnGround(mount, notes);
        var note = notes.Write(mount);
        var guard = ThawGuard.Start(mount, deadline, note.Name);
        var freeze = new Freeze(guard, note);
        try
        {
            if (!await guard.WaitUntilReadyAsync(cancellationToken)) throw new HoldfastException(ErrorKind.Unavailable, "freeze.failed", $"'{mount}' was not frozen, because the process that guarantees its thaw did not start.");
            await Task.Run(() => Apply(mount, LibC.FIFREEZE, $"'{mount}' cannot be frozen"), CancellationToken.None);
            return freeze;
        }
        catch
        {
            guard.Cancel();
            await freeze.DisposeAsync();
            throw;
        }
    }

    /// <summary>Gets the guard's process id.</summary>
    public int GuardId => _guard.Id;

    /// <summary>Thaws, and returns when it is thawed.</summary>
    public async ValueTask DisposeAsync()
    {
        await _guard.DisposeAsync();
        await _note.DisposeAsync();
    }

    /// <summary>Thaws a file system; one that is not frozen is left as it is.</summary>
    internal static void Thaw(string mount)
    {
        try
        {
            Apply(mount, LibC.FITHAW, $"'{mount}' cannot be thawed");
        }
        catch (HoldfastException notFrozen) when (notFrozen.Details?.Errno == Errno.InvalidArgument)
        {
        }
    }

    private static unsafe void Apply(string mount, uint request, string what)
    {
        var descriptor = LibC.open(mount, 0x10000 /* O_DIRECTORY */ | LibC.CloseOnExec, 0);
        if (descriptor < 0) throw VolumeCalls.Failed(what, "freeze.failed");
        using var place = new Microsoft.Win32.SafeHandles.SafeFileHandle(descriptor, ownsHandle: true);
        if (LibC.ioctl(place, request, (void*)null) < 0) throw VolumeCalls.Failed(what, "freeze.failed", "Another program may have frozen it: fsfreeze --unfreeze");
    }

    private static void RefuseOwnGround(string mount, FreezeNotes notes)
    {
        var frozen = VolumeCalls.Stat(mount);
        foreach (var needed in (string[])["/", AppContext.BaseDirectory, Path.GetTempPath(), notes.Folder])
        {
            var stat = VolumeCalls.Stat(needed);
            if ((stat.DeviceMajor, stat.DeviceMinor) != (frozen.DeviceMajor, frozen.DeviceMinor)) continue;
            throw new HoldfastException(ErrorKind.Conflict, "freeze.unsafe", $"'{mount}' cannot be frozen: it contains '{needed}', which is needed to thaw it.", "Move the data to a separate volume, or to btrfs, XFS or LVM, which need no freeze.");
        }
    }
}
