using Holdfast.Leash.Addresses;
using Holdfast.Leash.Core;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Reservations;
using Holdfast.Leash.Units;

namespace Holdfast.Leash.Serving;

/// <summary>Carries out each request on the queue: the core decides, the units act.</summary>
internal sealed class RequestHandler(LeashShell shell, IncarnationFile incarnations, ProcessUnits processes, CommandRuns runs, AddressUnits addresses, MountUnits mounts, Freezes freezes, ReservationUnits reservations)
{
    private bool _isJudged;
    private bool _isMinting;

    public void Handle(FrameKind kind, ref WireReader reader, LeashServer.Reply reply)
    {
        switch (kind)
        {
            case FrameKind.GetState: reply.Send(reply.Begin().Write(State())); break;
            case FrameKind.Mint: Mint(reader.Long(), reply); break;
            case FrameKind.Arm: Arm(reader.Long(), reader.Instant(), reply); break;
            case FrameKind.Cap: Cap(reader.Long(), reader.Instant(), reply); break;
            case FrameKind.Expire: Expire(reader.Long(), reader.Text(), reply); break;
            case FrameKind.Start:
                processes.Start(WireMessages.ReadStart(ref reader), (refusal, pid) =>
                {
                    if (refusal is not null) reply.Refused(refusal);
                    else reply.Send(reply.Begin().Int(pid));
                });
                break;
            case FrameKind.Run:
                runs.Run(WireMessages.ReadRun(ref reader), (refusal, result) =>
                {
                    if (refusal is not null) reply.Refused(refusal);
                    else reply.Send(reply.Begin().Int(result!.ExitCode).Flag(result.TimedOut).Text(result.Output));
                });
                break;
            case FrameKind.Stop:
                var stopped = reader.Text();
                freezes.EndOfRole(stopped);
                processes.Stop(stopped, reader.Int(), TimeSpan.FromTicks(reader.Long()), reply.Done);
                break;
            case FrameKind.AddAddress: addresses.Add(WireMessages.ReadAddress(ref reader), reply.Done); break;
            case FrameKind.RemoveAddress: addresses.Remove(reader.Text(), reply.Done); break;
            case FrameKind.Announce:
                addresses.AnnounceAll();
                reply.Done(null);
                break;
            case FrameKind.Mount: mounts.Mount(WireMessages.ReadMount(ref reader), reply.Done); break;
            case FrameKind.Unmount: mounts.Unmount(reader.Text(), reply.Done); break;
            case FrameKind.Reserve: reservations.Reserve(WireMessages.ReadReserve(ref reader), reply.Done); break;
            case FrameKind.Release: reservations.Release(reader.Text(), reply.Done); break;
            case FrameKind.Freeze: freezes.Begin(WireMessages.ReadFreeze(ref reader), reply.Done); break;
            case FrameKind.KeepFrozen: reply.Done(freezes.Keep(reader.Text())); break;
            case FrameKind.Thaw:
                freezes.Thaw(reader.Text(), (refusal, ended) =>
                {
                    if (refusal is not null) reply.Refused(refusal);
                    else reply.Send(reply.Begin().Flag(ended!.Held).Long(ended.Took.Ticks).Text(ended.Reason));
                });
                break;
            case FrameKind.CloseEpoch: CloseEpoch(reader.Text(), reader.Epoch(), reply); break;
            case FrameKind.SetKillTime: reply.Done(SetKillTime(TimeSpan.FromTicks(reader.Long()))); break;
            case FrameKind.SetSuspension: SetSuspension(new(TimeSpan.FromTicks(reader.Long()), reader.Texts()), reply); break;
            case FrameKind.End:
                reply.Done(null);
                shell.Reactor.Post(shell.End);
                break;
            // An agent of a newer build may ask for what only its own leash knows; it must not lose this one for that.
            default: reply.Refused(Refusal.Failure($"This leash does not support request {(byte)kind}. Restart the node to run the installed build.")); break;
        }
    }

    private LeashState State()
    {
        lock (shell.Gate)
        {
            var core = shell.Core;
            core.Tick(BootClock.Now);
            return new LeashState
            {
                BootId = BootClock.BootId,
                Incarnation = core.Incarnation,
                Expired = core.Expired,
                Clean = core.Clean,
                Silent = core.Silent,
                CanFreeze = shell.RoleGroup is not null,
                Deadline = core.Deadline,
                WorstSweep = core.WorstSweep,
                Units = [.. core.Units.Where(unit => !unit.Gone).Select(unit =>
                    new HeldUnit(unit.Unit, unit.Kind, unit.Warrant.Role, unit.Warrant.Epoch, unit.Tag, unit is ProcessUnit { Phase: not UnitPhase.Ending } process ? process.MainPid : 0) { IsKilled = Guarding.WriteHazard.IsKilled(unit) })],
            };
        }
    }

    private void Mint(long floor, LeashServer.Reply reply)
    {
        long next = 0;
        var refusal = _isMinting ? Refusal.Failure("Another incarnation is being saved.") : shell.Ask((core, now) => core.PrepareMint(floor, now, out next));
        if (refusal is not null)
        {
            reply.Refused(refusal);
            return;
        }

        _isMinting = true;
        shell.Aside("mint", () => Store(next), failure => Minted(next, failure, reply));
    }

    private Refusal? Store(long next)
    {
        try
        {
            incarnations.Store(next);
            return null;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return Refusal.Failure(failed.Message);
        }
    }

    private void Minted(long next, Refusal? failure, LeashServer.Reply reply)
    {
        _isMinting = false;
        if (failure is null)
        {
            lock (shell.Gate) shell.Core.Mint(next);
            Log.Write("minted", $"incarnation {next}");
            reply.Send(reply.Begin().Long(next));
        }
        else
        {
            reply.Refused(failure);
        }
    }

    /// <summary>Says whether the watchdog can do what it is there for, once for each timing: it depends on the lease that the agent has.</summary>
    private void JudgeWatchdog(LeashInstant deadline)
    {
        _isJudged = true;
        if (shell.Watchdog is not { } watchdog) return;
        var left = LeashCore.Left(BootClock.Now, deadline);
        if (watchdog.Judge(left, shell.KillTime)) Log.Write("watchdog", $"{shell.Settings.WatchdogDevice} resets this machine before another node takes over if the leash hangs");
        else Log.Write("watchdog-late", $"{shell.Settings.WatchdogDevice} needs {watchdog.Timeout.TotalSeconds:0} s, but the lease expires in {left / 1_000_000} ms. If the leash hangs, this machine is reset only AFTER another node has taken over. The timing profile wan has leases that are long enough (holdfast cluster profile wan)");
    }

    /// <summary>Several times a second, for as long as the node lives: nothing here allocates but a refusal.</summary>
    private void Arm(long incarnation, LeashInstant deadline, LeashServer.Reply reply)
    {
        Refusal? refusal;
        LeashInstant armed;
        bool first;
        lock (shell.Gate)
        {
            first = !shell.Core.Armed || shell.Core.Suspended;
            refusal = shell.Core.Arm(incarnation, deadline, BootClock.Now);
            armed = shell.Core.Deadline;
        }

        if (refusal is not null)
        {
            reply.Refused(refusal);
            return;
        }

        if (!_isJudged) JudgeWatchdog(armed);
        if (first) shell.WakeGuards(); // Later the guard looks often enough by itself, and a deadline only moves away from it.
        reply.Send(reply.Begin().Instant(armed));
    }

    private void Cap(long incarnation, LeashInstant deadline, LeashServer.Reply reply)
    {
        var refusal = shell.Ask((core, now) => core.Cap(incarnation, deadline, now));
        shell.WakeGuards();
        reply.Done(refusal);
    }

    private void Expire(long incarnation, string reason, LeashServer.Reply reply)
    {
        var refusal = shell.Ask((core, now) => core.Expire(incarnation, reason, now));
        shell.WakeGuards();
        reply.Done(refusal);
    }

    private void SetSuspension(SuspensionPolicy policy, LeashServer.Reply reply)
    {
        lock (shell.Gate)
        {
            if (!shell.Settings.IgnoreDeadline) shell.Core.SetSuspension(policy);
        }

        reply.Done(null);
    }

    private Refusal? SetKillTime(TimeSpan killTime)
    {
        if (killTime <= TimeSpan.Zero) return Refusal.Failure($"K is {killTime.TotalMilliseconds:0} ms; it must be positive.");
        lock (shell.Gate)
        {
            if (shell.KillTime == killTime) return null;
            shell.KillTime = killTime;
        }

        Log.Write("kill-time", $"roles must be stopped {killTime.TotalMilliseconds:0} ms after the deadline");
        _isJudged = false; // Another timing profile, with other leases.
        return null;
    }

    private void CloseEpoch(string role, RoleEpoch epoch, LeashServer.Reply reply)
    {
        lock (shell.Gate)
        {
            if (shell.Core.CloseEpoch(role, epoch) is { } refusal)
            {
                reply.Refused(refusal);
                return;
            }
        }

        try
        {
            ClosedEpochs.Save(shell.Settings.RunDirectory, shell.Core.ClosedEpochs);
            reply.Done(null);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // Closed it is, but a successor would not know: who asked must not say that it is released, and asks again.
            reply.Refused(Refusal.Failure($"Epoch {epoch} of role {role} cannot be recorded as closed: {failed.Message}"));
        }
    }
}
