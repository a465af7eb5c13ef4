using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Mounts;

/// <summary>Mounts and unmounts on request. Decided and finished on the reactor; the calls that may take seconds run aside.</summary>
/// <remarks>
/// They run in this process, not in a tool: should the leash be killed in the middle of one, its lock file stays locked until
/// the call has returned, so that a successor cannot sweep before it.
/// </remarks>
internal sealed class MountUnits(LeashShell shell, RevokeList revokes)
{
    private static readonly TimeSpan BusyLimit = TimeSpan.FromSeconds(3);

    public void Mount(MountRequest request, Action<Refusal?> answer)
    {
        if (Libc.geteuid() != 0)
        {
            answer(Refusal.Failure("The leash runs unprivileged; only root can mount."));
            return;
        }

        var unit = new MountUnit(request);
        if (shell.Ask((core, now) => core.Prepare(unit, now)) is { } refusal) answer(refusal);
        else shell.Aside("mount", () => (Target: MakeTarget(request, out var problem), Problem: problem), found => Mount(unit, request, found.Target, found.Problem, answer));
    }

    private void Mount(MountUnit unit, MountRequest request, string target, string? problem, Action<Refusal?> answer)
    {
        var refusal = problem is null ? shell.Ask((core, now) => core.BeginPrepared(unit, now)) : Refusal.Failure($"{request.Unit}: {problem}");
        refusal ??= revokes.Add(unit, $"mount\t{request.Device}\t{target}");
        if (refusal is not null)
        {
            shell.Remove(unit);
            answer(refusal);
            return;
        }

        unit.Mount = new FileSystemMount(request.Device, target);
        unit.Keeper = new MountKeeper(shell, unit);
        shell.Aside(
            "mount",
            () =>
            {
                var problem = unit.Keeper.Start() ? null : "the thread that would unmount it at the deadline could not be created.";
                return (Root: problem is null ? unit.Mount.Attach(request.FileSystem, request.Options, out problem) : -1, Problem: problem);
            },
            result => Mounted(unit, result.Root, result.Problem, answer));
    }

    /// <summary>Makes the folder to mount upon, which may lie on a file server that does not answer. Returns its path without links.</summary>
    private static string MakeTarget(MountRequest request, out string? problem)
    {
        problem = null;
        try
        {
            var target = RealPath(Directory.CreateDirectory(request.Target).FullName);
            if (MountTable.Read().Any(entry => entry.Target == target)) problem = $"a file system is already mounted on {target}.";
            return target;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or ArgumentException)
        {
            problem = $"cannot create the directory {request.Target}: {failed.Message}";
            return request.Target;
        }
    }

    public void Unmount(string name, Action<Refusal?> answer)
    {
        MountUnit? unit;
        lock (shell.Gate)
        {
            unit = shell.Core.Find(name, UnitKind.Mount) as MountUnit;
            if (unit is { Phase: UnitPhase.Held })
            {
                unit.Phase = UnitPhase.Ending;
                unit.Freeze?.End("it is being unmounted");
            }
            else if (unit is { Phase: not UnitPhase.Preparing })
            {
                answer(Refusal.Failure($"{name} is being mounted or unmounted now."));
                return;
            }
        }

        if (unit is null)
        {
            answer(null);
        }
        else if (unit.Phase == UnitPhase.Preparing)
        {
            shell.Remove(unit); // It finds itself refused.
            answer(null);
        }
        else
        {
            shell.WakeGuards();
            shell.Aside("unmount", () => Detach(unit), released => Unmounted(unit, released, answer));
        }
    }

    private void Mounted(MountUnit unit, int root, string? problem, Action<Refusal?> answer)
    {
        if (problem is not null)
        {
            Forget(unit);
            answer(Refusal.Failure($"{unit.Unit}: {problem}"));
            return;
        }

        unit.Keep(root);
        var refusal = shell.Ask((core, now) => core.Confirm(unit, now));
        shell.WakeGuards(); // When the lease ended meanwhile, the sweep waits for just this.
        answer(refusal);
    }

    private bool Detach(MountUnit unit)
    {
        using var pause = new Alarm();
        while (IsHeldStill(unit)) pause.SleepUntil(BootClock.Now.BootNanoseconds + 500_000);

        // The long part first, while the file system can still be shut down through the kept descriptor if the lease ends.
        var root = unit.Mount.OpenRoot();
        if (root >= 0)
        {
            FileSystemMount.Thaw(root); // Others freeze file systems too; unmounted while frozen, the device would never be free again.
            Libc.syncfs(root);
            Libc.close(root);
        }

        root = unit.TakeRoot();
        if (root >= 0) Libc.close(root);
        var until = BootClock.Now.BootNanoseconds + (BusyLimit.Ticks * 100);
        while (!(unit.Mount.TryDetach(lazily: false) && unit.Mount.IsReleased()))
        {
            var now = BootClock.Now.BootNanoseconds;
            if (now > until) return false;
            pause.SleepUntil(now + 5_000_000); // A process that has just ended may hold it for a moment yet.
        }

        return true;
    }

    private bool IsHeldStill(MountUnit unit)
    {
        lock (shell.Gate) return unit.Freeze is { IsOver: false };
    }

    private void Unmounted(MountUnit unit, bool released, Action<Refusal?> answer)
    {
        if (released)
        {
            Forget(unit);
            answer(null);
            return;
        }

        unit.Keep(unit.Mount.OpenRoot());
        lock (shell.Gate) unit.Phase = UnitPhase.Held;
        shell.WakeGuards();
        answer(Refusal.Failure($"{unit.Unit}: {unit.Mount.Target} is busy; a process on this machine is still using it (fuser -vm {unit.Mount.Target})."));
    }

    private void Forget(MountUnit unit)
    {
        shell.Remove(unit);
        revokes.Remove(unit);
        unit.Keeper?.Wake(); // To end.
    }

    /// <summary>The path without links, as the kernel lists it; null when it is no folder.</summary>
    public static string? TryRealPath(string path)
    {
        try
        {
            return RealPath(path);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static string RealPath(string path)
    {
        var fd = Libc.Open(path, Libc.O_RDONLY | Libc.O_DIRECTORY);
        if (fd < 0) throw new IOException(Libc.LastError);
        try
        {
            return File.ResolveLinkTarget($"/proc/self/fd/{fd}", returnFinalTarget: false)!.FullName;
        }
        finally
        {
            Libc.close(fd);
        }
    }
}
