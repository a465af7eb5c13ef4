using System.Runtime.InteropServices;
using Holdfast.Leash.Addresses;
using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Reservations;
using Holdfast.Leash.Revoking;
using Holdfast.Leash.Suspension;
using Holdfast.Leash.Units;

namespace Holdfast.Leash.Serving;

/// <summary>Puts the leash together, runs it, and takes it down in order.</summary>
internal sealed class LeashHost
{
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SweepLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan InfrastructureGrace = TimeSpan.FromSeconds(5);

    private readonly LeashSettings _settings;
    private readonly Reactor _reactor = new();
    private AgentKeeper? _agent;
    private ProcessUnits? _processes;
    private LeashShell? _shell;
    private bool _ending;

    public LeashHost(LeashSettings settings) => _settings = settings;

    /// <summary>Runs until told to end. Returns the exit code.</summary>
    public int Run(Isolation isolation)
    {
        using var incarnations = IncarnationFile.Open(_settings.StateDirectory, LockPatience);
        var left = Leftovers.Sweep(_settings.RunDirectory, infrastructure: true, SweepLimit);
        if (left.Length > 0)
        {
            Log.Write("not-clean", $"cannot clean up after the previous leash: {string.Join("; ", left)}");
            return 1;
        }

        RevokeList.Write(_settings.RunDirectory, []);
        // A state folder without an incarnation is that of a new node. What this machine closed in another cluster says nothing about the roles of this one, whose epochs begin anew.
        var core = new LeashCore(incarnations.Last, incarnations.Last == 0 ? [] : ClosedEpochs.Load(_settings.RunDirectory));
        using var roleGroup = isolation == Isolation.Namespaces && !_settings.Unprivileged ? RoleGroup.TryCreate() : null;
        var shell = _shell = new LeashShell(_settings, core, _reactor) { KillTime = _settings.KillTime, RoleGroup = roleGroup };
        shell.End = () =>
        {
            if (!_ending) End(); // A second request is no impatience.
        };
        var suspender = new Suspender(shell);
        var guard = Guard(shell, suspender, out var revokes, out var revoker);
        if (_settings.WatchdogDevice is { } device) guard.Feed(shell.Watchdog = Watchdog.Open(device)); // It runs as soon as it is open, so the guard stands before.
        var commands = new UnitCommand(isolation, LeashSettings.ScopeOf(_settings.RunDirectory), roleGroup);
        _processes = new ProcessUnits(shell, commands, isolation, revokes);
        revoker.Revoked = _processes.Revoked;
        var addresses = new AddressUnits(shell, revokes);
        suspender.Resumed = addresses.AnnounceAll;
        var handler = new RequestHandler(shell, incarnations, _processes, new CommandRuns(shell, _processes, commands), addresses, new MountUnits(shell, revokes), new Freezes(shell), new ReservationUnits(shell));
        _reactor.AfterBatch = new ExpiryReporter(shell, revokes, guard).Look;
        if (_settings.Agent.Length > 0) _agent = new AgentKeeper(shell);
        new LeashServer(shell, handler, _agent).Open();
        using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, EndOn);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, EndOn);
        var locked = RealTime.TryLockMemory();
        Log.Write("ready", $"run directory {_settings.RunDirectory}, last incarnation {incarnations.Last}, units in {Describe(isolation)}, real-time priority {(guard.IsRealTime ? "yes" : "no")}, memory locked {(locked ? "yes" : "no")}, standby agent {(_settings.KeepsStandby ? "yes" : "no")}");
        _agent?.Start();
        _reactor.Run();
        shell.Watchdog?.Close();
        return 0;
    }

    private Guard Guard(LeashShell shell, Suspender suspender, out RevokeList revokes, out Revoker revoker)
    {
        revokes = new RevokeList(_settings.RunDirectory);
        var recorder = new ResetRecorder(shell);
        recorder.ReportPreviousBoot();
        var guard = new Guard(shell, recorder);
        var addresses = new AddressKeeper(shell);
        var outside = revoker = new Revoker(shell);
        shell.WakeGuards = () =>
        {
            guard.Wake();
            suspender.Wake();
            addresses.Wake();
            outside.Wake();
            WakeMounts(shell);
        };
        WarmUp();
        suspender.WarmUp();
        return recorder.Start() && guard.Start() && suspender.Start() && addresses.Start() && outside.Start() ? guard : throw new IOException("Cannot start the threads that enforce the lease deadline. Check the memory and task limits.");
    }

    private static void WakeMounts(LeashShell shell)
    {
        lock (shell.Gate)
        {
            var units = shell.Core.Units;
            for (var i = 0; i < units.Count; i++) (units[i] as MountUnit)?.Keeper?.Wake();
        }
    }

    /// <summary>The first call of a native function looks it up, which takes milliseconds: make it now, with arguments that do nothing.</summary>
    private static unsafe void WarmUp()
    {
        Libc.PidFdSendSignal(-1, 0);
        Libc.HasExited(-1);
        PidNamespace.IsKilled(Environment.ProcessId, -1);
        MountUnitWarmUp();
        using var netlink = new Netlink();
        var nowhere = new InterfaceAddress("none", int.MaxValue, System.Net.IPAddress.Parse("192.0.2.1"), 32);
        netlink.Delete(nowhere);
        netlink.IsPresent(nowhere, out _);
        // These revocations really run, so the address must be one that no interface can have.
        foreach (var line in (string[])[Revocations.Address("0.0.0.0"), Revocations.Mount("/dev/null/nothing"), Revocations.File("/dev/null/nothing"), Revocations.Service("nothing", "/dev/null/nothing", "/nothing")])
        {
            Revocation.Parse(line)!.Step(new(netlink, Urgent: true, ProcessesOver: false)); // With processes left, no command is started.
        }

        static void MountUnitWarmUp()
        {
            FileSystemMount.ShutDown(-1);
            FileSystemMount.Thaw(-1);
            var nothing = new FileSystemMount("/dev/null/nothing", "/dev/null/nothing");
            nothing.TryDetach(lazily: false);
            nothing.IsReleased();
            new DeviceDrain(nothing).TryDrain();
        }
    }

    private static string Describe(Isolation isolation) => isolation switch
    {
        Isolation.Namespaces => "PID namespaces",
        Isolation.UserNamespaces => "unprivileged PID namespaces (no addresses, no mounts, no other accounts)",
        _ => "sessions only: for development, a process that hides its environment escapes (no addresses, no mounts, no other accounts)",
    };

    private void EndOn(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _reactor.Post(End);
    }

    /// <summary>The agent hands over and ends, then the roles that are left, then infrastructure. A second signal skips the waiting.</summary>
    private void End()
    {
        if (_ending)
        {
            _agent?.Kill();
            return;
        }

        _ending = true;
        Log.Write("ending", "shutdown requested; the agent hands over its roles first");
        if (_agent is null) EndRoles();
        else _agent.Stop(_settings.StopTime, EndRoles);
    }

    private void EndRoles()
    {
        var shell = _shell!;
        lock (shell.Gate)
        {
            shell.Core.ExpireNow("the leash is shutting down", BootClock.Now);
            shell.Core.Close();
        }

        shell.WakeGuards();
        foreach (var unit in Infrastructure()) _processes!.Stop(unit, Libc.SIGTERM, InfrastructureGrace, _ => { });
        StopWhenClean();
    }

    private void StopWhenClean()
    {
        bool clean;
        lock (_shell!.Gate) clean = _shell.Core.Clean && (_shell.Core.Units.Count == 0 || _settings.IgnoreDeadline);
        if (clean) _reactor.Stop();
        else _reactor.After(TimeSpan.FromMilliseconds(5), StopWhenClean);
    }

    private string[] Infrastructure()
    {
        lock (_shell!.Gate) return [.. _shell.Core.Units.Where(unit => unit.IsInfrastructure).Select(unit => unit.Unit)];
    }
}
