using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Mounts;

/// <summary>Holds mounted file systems still on request. Decided on the reactor; the <see cref="MountKeeper"/> thaws.</summary>
/// <remarks>
/// The revoke list needs no line for a freeze: whoever revokes the mount, which is on it, thaws first.
/// </remarks>
internal sealed class Freezes(LeashShell shell)
{
    /// <summary>Why a freeze ends that was asked to.</summary>
    public const string Asked = "a thaw was requested";

    /// <summary>Freezes; answers when nothing is written any more.</summary>
    public void Begin(FreezeRequest request, Action<Refusal?> answer)
    {
        if (request.Limit <= TimeSpan.Zero || request.Limit > FreezeRequest.Longest)
        {
            answer(Refusal.Failure($"{request.Unit}: a file system can be frozen for at most {FreezeRequest.Longest.TotalSeconds:0} s, not {request.Limit.TotalSeconds:0.#} s."));
            return;
        }

        var freeze = new Freeze(request.Limit.Ticks * 100);
        MountUnit? unit = null;
        var refusal = shell.Ask((core, now) =>
        {
            if (core.Check(request.Warrant, now) is { } refused) return refused;
            unit = core.Find(request.Unit, UnitKind.Mount) as MountUnit;
            if (unit is not { Phase: UnitPhase.Held }) return Refusal.Failure($"{request.Unit} is not mounted here.");
            if (unit.Freeze is { IsOver: false }) return Refusal.Failure($"{request.Unit} is already frozen.");
            unit.Freeze = freeze;
            return null;
        });
        if (refusal is not null) answer(refusal);
        else shell.Aside("freeze", () => Apply(unit!, freeze), _ => answer(freeze.Why is { } why ? Refusal.Failure($"{request.Unit} could not be frozen: {why}.") : null));
    }

    /// <summary>Puts the end of a freeze off once more.</summary>
    public Refusal? Keep(string name) => shell.Ask((core, now) =>
    {
        if (core.Find(name, UnitKind.Mount) is not MountUnit { Freeze: { } freeze }) return Refusal.Failure($"{name} is not frozen.");
        if (freeze.Why is { } why) return Refusal.Failure($"{name} is no longer frozen: {why}.");
        freeze.Keep(now);
        return null;
    });

    /// <summary>Ends a freeze; answers when it is thawed.</summary>
    public void Thaw(string name, Action<Refusal?, ThawResult?> answer)
    {
        Freeze? freeze;
        lock (shell.Gate)
        {
            freeze = (shell.Core.Find(name, UnitKind.Mount) as MountUnit)?.Freeze;
            freeze?.End(Asked);
        }

        if (freeze is null) answer(Refusal.Failure($"{name} was not frozen."), null);
        else if (freeze.IsOver) Tell();
        else
        {
            freeze.Waiting.Add(Tell);
            shell.WakeGuards();
        }

        void Tell() => answer(null, new(freeze.WasHeld, freeze.Took, freeze.Why ?? ""));
    }

    /// <summary>Something of the role is ended: its processes must not wait for the disk meanwhile. Returns at once.</summary>
    public void EndOfRole(string unit)
    {
        var any = false;
        lock (shell.Gate)
        {
            foreach (var entry in shell.Core.Units)
            {
                if (entry is not MountUnit { Freeze: { IsOver: false } freeze } || !unit.StartsWith($"{entry.Warrant.Role}/", StringComparison.Ordinal)) continue;
                freeze.End("the role is being stopped");
                any = true;
            }
        }

        if (any) shell.WakeGuards();
    }

    /// <summary>Tells on the queue that a freeze is over.</summary>
    public static void Ended(MountUnit unit, Freeze freeze)
    {
        Log.Write("thawed", $"{unit.Unit} was frozen for {freeze.Took.TotalMilliseconds:0} ms, until {freeze.Why}");
        foreach (var waiting in freeze.Waiting) waiting();
        freeze.Waiting.Clear();
    }

    private bool Apply(MountUnit unit, Freeze freeze)
    {
        var root = unit.Mount.OpenRoot();
        var problem = root < 0 ? $"its root cannot be opened ({Libc.LastError})" : Needed(unit.Mount) is { } path ? $"it also holds {path}, which the leash needs" : null;
        long since = 0;
        if (problem is null)
        {
            Libc.syncfs(root); // While everybody writes on: little is left then that writers have to wait for.
            since = BootClock.Now.BootNanoseconds;
            if (!FileSystemMount.Freeze(root)) problem = Libc.LastError;
        }

        lock (shell.Gate)
        {
            if (problem is null) freeze.Begun(root, since);
            else freeze.Failed(problem);
        }

        if (problem is not null && root >= 0) Libc.close(root);
        shell.WakeGuards(); // Its end may have come already.
        if (problem is not null) shell.Reactor.Post(() => Ended(unit, freeze));
        return true;
    }

    /// <summary>What the leash itself would wait for.</summary>
    private string? Needed(FileSystemMount mount) =>
        Array.Find([shell.Settings.RunDirectory, shell.Settings.StateDirectory, AppContext.BaseDirectory, "/"], path => FileSystemMount.NumberAt(path) == mount.Number);
}
