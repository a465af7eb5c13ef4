using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Revoking;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Units;

/// <summary>Starts and stops process units. Everything here runs on the reactor.</summary>
internal sealed unsafe class ProcessUnits(LeashShell shell, UnitCommand commands, Isolation isolation, RevokeList revokes)
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RevokeLimit = TimeSpan.FromSeconds(15);

    private readonly int _null = Libc.Open("/dev/null", Libc.O_RDWR);

    /// <summary>Starts a unit with a main process; answers with its process id.</summary>
    public void Start(StartRequest request, Action<Refusal?, int> answer)
    {
        if (UnitCommand.Problem(request.Command, request.Environment) is { } problem)
        {
            answer(Refusal.Failure($"{request.Unit}: {problem}"), 0);
            return;
        }

        var unit = new ProcessUnit(request.Unit, request.Warrant, request.Tag, hasMain: true) { InRoleGroup = shell.RoleGroup is not null };
        if (shell.Ask((core, now) => core.Prepare(unit, now)) is { } refusal)
        {
            answer(refusal, 0);
            return;
        }

        unit.Starting.Add(failure => answer(failure, unit.MainPid));
        shell.Reactor.After(StartLimit, () => GiveUpStart(unit));
        shell.Aside("surroundings", () => Surroundings.Find(request), found => Start(unit, request, found));
    }

    /// <summary>Makes sure that the unit of a command has a namespace; answers with it.</summary>
    public void EnsureNamespace(RunRequest request, Action<Refusal?, ProcessUnit?> answer)
    {
        var (name, warrant) = (request.Unit, request.Warrant);
        ProcessUnit? unit;
        lock (shell.Gate) unit = shell.Core.Find(name, UnitKind.Process) as ProcessUnit;
        if (unit is null)
        {
            unit = new ProcessUnit(name, warrant, "", hasMain: false) { InRoleGroup = shell.RoleGroup is not null };
            if (shell.Ask((core, now) => core.Begin(unit, now)) is { } refusal)
            {
                answer(refusal, null);
                return;
            }

            unit.Starting.Add(failure => answer(failure, unit));
            shell.Reactor.After(StartLimit, () => GiveUpStart(unit));
            Spawn(unit, commands.ForKeeper(request), commands.EnvironmentOf(name, warrant, Account.Own, []), sharesMounts: request.Revocations.Length > 0 && isolation == Isolation.Namespaces);
            return;
        }

        switch (unit.Phase)
        {
            case UnitPhase.Pending or UnitPhase.Preparing: unit.Starting.Add(failure => answer(failure, unit)); break;
            case UnitPhase.Held: answer(null, unit); break;
            default: answer(Refusal.Failure($"{name} is being stopped."), null); break;
        }
    }

    /// <summary>Takes note of what a command may do outside of the unit's namespace, in the revoke list too, before it does so (leases rule 14).</summary>
    public Refusal? Undertake(ProcessUnit unit, string[] lines)
    {
        if (lines.Length == 0 || lines.AsSpan().SequenceEqual(unit.RevocationLines)) return null;
        if (isolation != Isolation.Namespaces) return Refusal.Failure($"{unit.Unit}: the leash runs unprivileged; it cannot revoke effects outside the unit's processes.");
        Revocation?[] read = [.. lines.Select(Revocation.Parse)];
        if (Array.IndexOf(read, null) is >= 0 and var wrong) return Refusal.Failure($"{unit.Unit}: '{lines[wrong]}' is not an effect that the leash can revoke.");
        if (revokes.Add(unit, string.Join('\n', lines)) is { } unwritten) return unwritten;
        lock (shell.Gate) (unit.Revocations, unit.RevocationLines, unit.IsRevoked) = (read!, lines, false);
        return null;
    }

    /// <summary>Takes note that everything is taken back that a unit did outside of its namespace.</summary>
    public void Revoked(ProcessUnit unit)
    {
        if (unit.IsReaped && unit.IsRevoked && !IsForgotten(unit)) Complete(unit);
    }

    /// <summary>
    /// Ends a unit: the signal to its main process, after the grace the whole namespace, and then what its commands did outside of it.
    /// Answers when it is verified gone.
    /// </summary>
    public void Stop(string name, int signal, TimeSpan grace, Action<Refusal?> answer)
    {
        ProcessUnit? unit;
        lock (shell.Gate)
        {
            unit = shell.Core.Find(name, UnitKind.Process) as ProcessUnit;
            if (unit is { Phase: not UnitPhase.Preparing })
            {
                unit.Phase = UnitPhase.Ending;
                var gentle = unit.MainFd >= 0 && unit.HasMain && signal is > 0 and not Libc.SIGKILL && grace > TimeSpan.Zero;
                if (!gentle || Libc.PidFdSendSignal(unit.MainFd, signal) != 0) grace = TimeSpan.Zero;
                if (grace == TimeSpan.Zero) unit.Kill();
            }
        }

        if (unit is null)
        {
            answer(null);
            return;
        }

        unit.Ending.Add(answer);
        if (unit.Phase == UnitPhase.Ending && grace == TimeSpan.Zero) AbortVolumes(unit);
        if (unit.Phase == UnitPhase.Preparing) Abandon(unit, Refusal.Failure($"{name} was stopped while starting."));
        if (unit.IsReaped) BeginRevoking(unit);
        if (grace > TimeSpan.Zero) shell.Reactor.After(grace, () => KillIfHeld(unit));
    }

    /// <summary>Finds the account of a command, and whether the leash may start anything as it.</summary>
    public void WithAccount(string? user, Action<Refusal?, Account?> then)
    {
        if (user is null) then(null, Account.Own);
        else shell.Aside("account", () => Account.Find(user), found => then(Refuse(user, found), found));
    }

    private Refusal? Refuse(string? user, Account? found) =>
        found is null ? Refusal.Failure($"There is no account {user} on this machine.")
        : found.Uid != Account.Own.Uid && isolation != Isolation.Namespaces && !Requirements.CanChangeAccount.Value ? Refusal.Failure($"The leash runs unprivileged as {Account.Own.Name}; it cannot start anything as {user}.")
        : null;

    private void Start(ProcessUnit unit, StartRequest request, Surroundings found)
    {
        var refusal = found.Problem is { } problem ? Refusal.Failure($"{unit.Unit}: {problem}") : Refuse(request.User, found.Account);
        refusal ??= shell.Ask((core, now) => core.BeginPrepared(unit, now));
        refusal ??= Undertake(unit, request.Revocations);
        if (refusal is null)
        {
            Spawn(unit, commands.ForMain(request, found.Account!), commands.EnvironmentOf(request.Unit, request.Warrant, found.Account!, request.Environment), found.Log, sharesMounts: request.Revocations.Length > 0);
            return;
        }

        if (found.Log >= 0) Libc.close(found.Log);
        Abandon(unit, refusal);
    }

    /// <param name="unit">The unit.</param>
    /// <param name="chain">What makes its namespace.</param>
    /// <param name="environment">The variables of that.</param>
    /// <param name="log">Where it writes, closed here; -1 is nowhere.</param>
    /// <param name="sharesMounts">Whether what is mounted in it is mounted for the machine.</param>
    private void Spawn(ProcessUnit unit, string[] chain, string[] environment, int log = -1, bool sharesMounts = false)
    {
        var pair = stackalloc int[2];
        if (Libc.socketpair(Libc.AF_UNIX, Libc.SOCK_STREAM | Libc.SOCK_CLOEXEC, 0, pair) != 0)
        {
            if (log >= 0) Libc.close(log);
            Abandon(unit, Refusal.Failure($"{unit.Unit}: {Libc.LastError}."));
            return;
        }

        var (ours, theirs) = (pair[0], pair[1]);
        shell.Starts.Do(
            () =>
            {
                if (sharesMounts) Mounts.FileSystemMount.ShareAll();
                var output = log < 0 ? _null : log;
                var pid = Native.Spawn.Start(chain, environment, _null, output, output, theirs, newSession: true, out var descriptor);
                Libc.close(theirs);
                if (log >= 0) Libc.close(log);
                if (pid > 0) Hold(unit, pid, descriptor);
                return pid;
            },
            pid => Spawned(unit, ours, chain[0], pid));
    }

    /// <summary>On the thread that started it, so that its end never waits for the queue.</summary>
    private void Hold(ProcessUnit unit, int pid, int descriptor)
    {
        lock (shell.Gate)
        {
            (unit.OuterPid, unit.OuterFd) = (pid, descriptor);
            if (unit.Phase == UnitPhase.Ending || (shell.Core.Expired && !unit.IsInfrastructure)) unit.Kill();
        }
    }

    private void Spawned(ProcessUnit unit, int socket, string program, int pid)
    {
        if (pid < 0)
        {
            Libc.close(socket);
            Abandon(unit, Refusal.Failure($"{unit.Unit}: cannot start {program}: error {-pid}."));
            return;
        }

        unit.Socket = socket;
        shell.Reactor.Watch(socket, Libc.EPOLLIN, _ => Handshake(unit));
        shell.Reactor.Watch(unit.OuterFd, Libc.EPOLLIN, _ => OuterExited(unit));
    }

    /// <summary>The init stands: take hold of it, ask the core once more, and only then give the word.</summary>
    private void Handshake(ProcessUnit unit)
    {
        byte letter;
        if (Libc.recv(unit.Socket, &letter, 1, Libc.MSG_DONTWAIT) != 1)
        {
            CloseSocket(unit); // It ended; its exit says the rest.
            return;
        }

        var init = isolation == Isolation.Sessions ? unit.OuterPid : Native.Spawn.Children(unit.OuterPid).FirstOrDefault();
        var main = init == 0 ? 0 : Native.Spawn.Children(init).FirstOrDefault();
        var initFd = init == 0 ? -1 : Libc.PidFdOpen(init);
        var mainFd = main == 0 || !unit.HasMain ? -1 : Libc.PidFdOpen(main);
        // The descriptors must be of the processes that we saw: still children now, so their ids were not reused in between.
        var certain = initFd >= 0 && (mainFd >= 0 || !unit.HasMain)
            && (isolation == Isolation.Sessions || Native.Spawn.Children(unit.OuterPid).Contains(init)) && Native.Spawn.Children(init).Contains(main);
        // Killed, the init still has to run to end the others; on a busy machine it would wait for its turn beyond the deadline.
        if (certain && isolation != Isolation.Sessions) RealTime.TryRaise(2, init); // Above the main processes, which may be slow to exit.
        Refusal? refusal;
        lock (shell.Gate)
        {
            if (certain) (unit.InitPid, unit.InitFd, unit.MainPid, unit.MainFd) = (init, initFd, unit.HasMain ? main : 0, mainFd);
            refusal = shell.Core.Confirm(unit, BootClock.Now);
            if (!certain) refusal ??= Refusal.Failure($"{unit.Unit} exited while starting.");
            if (refusal is not null) unit.Kill();
        }

        if (!certain && initFd >= 0) Libc.close(initFd);
        if (!certain && mainFd >= 0) Libc.close(mainFd);
        unit.StartFailure = refusal;
        if (refusal is null)
        {
            var word = (byte)'\n';
            Libc.send(unit.Socket, &word, 1, Libc.MSG_NOSIGNAL | Libc.MSG_DONTWAIT);
        }

        CloseSocket(unit);
        if (refusal is null) Resolve(unit, null);
    }

    private void CloseSocket(ProcessUnit unit)
    {
        if (unit.Socket < 0) return;
        shell.Reactor.Forget(unit.Socket);
        Libc.close(unit.Socket);
        unit.Socket = -1;
    }

    private void OuterExited(ProcessUnit unit)
    {
        var code = Native.Spawn.Reap(unit.OuterPid);
        if (code < 0) return;
        shell.Reactor.Forget(unit.OuterFd);
        unit.ExitCode = code;
        CloseSocket(unit); // It may never have stood. Without our word its init, should one be left, then ends by itself.
        if (unit.InitFd >= 0 && !Libc.HasExited(unit.InitFd))
        {
            // Somebody killed only the outer program. The init follows by its parent-death signal; make sure of it, and wait.
            lock (shell.Gate) unit.Kill();
            shell.Reactor.Watch(unit.InitFd, Libc.EPOLLIN, _ => Finish(unit));
            return;
        }

        Finish(unit);
    }

    private void Finish(ProcessUnit unit)
    {
        if (unit.InitFd >= 0) shell.Reactor.Forget(unit.InitFd);
        if (isolation == Isolation.Sessions) Leftovers.KillByEnvironment(commands.MarkerOf(unit.Unit));
        bool byItself;
        lock (shell.Gate)
        {
            byItself = unit.Phase == UnitPhase.Held && unit.StartFailure is null && (unit.IsInfrastructure ? !shell.Core.Closing : !shell.Core.Expired);
            unit.CloseDescriptors();
            if (!unit.IsRevoked) unit.Phase = UnitPhase.Ending; // It stays listed, and nothing can be started in it.
        }

        (unit.IsReaped, unit.EndedByItself) = (true, byItself);
        if (unit.IsRevoked)
        {
            Complete(unit);
            return;
        }

        // The dead mount of a crashed server stays until Stop: its users get errors, not the directory beneath it.
        if (byItself && unit.HasMain) ReportExit(unit);
        else BeginRevoking(unit);
    }

    private void BeginRevoking(ProcessUnit unit)
    {
        unit.IsBeingRevoked = true;
        shell.WakeGuards();
        shell.Reactor.After(RevokeLimit, () => GiveUpRevoking(unit));
    }

    /// <summary>Takes a unit off the list of which nothing is left, and tells who waits.</summary>
    private void Complete(ProcessUnit unit)
    {
        shell.Remove(unit);
        revokes.Remove(unit);
        Resolve(unit, unit.StartFailure ?? Refusal.Failure($"{unit.Unit} could not be started: its namespace ended with code {unit.ExitCode} before the command ran; its log may say why."));
        EndWaiting(unit, null);
        if (unit.EndedByItself) ReportExit(unit);
    }

    private void ReportExit(ProcessUnit unit)
    {
        if (unit.IsExitReported) return;
        unit.IsExitReported = true;
        Log.Write("unit-exited", $"{unit.Unit} exited with code {unit.ExitCode}");
        if (unit.HasMain) shell.Tell(new LeashEvent.UnitExited(unit.Unit, unit.Warrant.Epoch, unit.MainPid, unit.ExitCode ?? 255));
    }

    private void Abandon(ProcessUnit unit, Refusal refusal)
    {
        shell.Remove(unit);
        revokes.Remove(unit);
        Resolve(unit, refusal);
        EndWaiting(unit, null);
    }

    /// <summary>Says that it takes too long. It is tried on; who asked may ask again.</summary>
    private void GiveUpRevoking(ProcessUnit unit)
    {
        if (!unit.IsRevoked) EndWaiting(unit, Refusal.Failure($"{unit.Unit}: its processes exited, but cleanup is incomplete ({string.Join("; ", unit.RevocationLines.Select(Revocation.Describe))})."));
    }

    private bool IsForgotten(ProcessUnit unit)
    {
        lock (shell.Gate) return !shell.Core.Units.Contains(unit);
    }

    private static void EndWaiting(ProcessUnit unit, Refusal? refusal)
    {
        var waiting = unit.Ending.ToArray();
        unit.Ending.Clear();
        foreach (var ended in waiting) ended(refusal);
    }

    private void GiveUpStart(ProcessUnit unit)
    {
        if (unit.Gone || unit.InitFd >= 0) return;
        if (unit.Phase == UnitPhase.Preparing)
        {
            Abandon(unit, Refusal.Failure($"{unit.Unit}: looking up its directory, log file or account took over {StartLimit.TotalSeconds:0} s; a disk, a file server or a name service does not answer."));
            return;
        }

        unit.StartFailure = Refusal.Failure($"{unit.Unit} did not start within {StartLimit.TotalSeconds:0} s.");
        if (unit.OuterFd < 0) Resolve(unit, unit.StartFailure); // Not even the first program of its chain could be read; who asked need not wait for that.
        KillIfHeld(unit);
    }

    private void KillIfHeld(ProcessUnit unit)
    {
        lock (shell.Gate) unit.Kill(); // The descriptors are -1 once it is over.
        AbortVolumes(unit);
    }

    /// <summary>Once the unit is over, a mount at the same path belongs to its successor.</summary>
    private static void AbortVolumes(ProcessUnit unit)
    {
        if (unit.IsReaped) return;
        foreach (var revocation in unit.Revocations) (revocation as FuseRevocation)?.AbortVolumes();
    }

    private static void Resolve(ProcessUnit unit, Refusal? failure)
    {
        var waiting = unit.Starting.ToArray();
        unit.Starting.Clear();
        foreach (var answer in waiting) answer(failure);
    }
}
