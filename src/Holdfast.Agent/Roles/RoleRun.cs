using System.Collections.Concurrent;
using System.Threading.Channels;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Local;
using Holdfast.Agent.Logs;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store;

namespace Holdfast.Agent.Roles;

/// <summary>
/// One role on this node at one epoch: carries out what <see cref="RoleMachine"/> decides. Inputs are taken one at a time;
/// starts and stops run beside each other and answer with inputs.
/// </summary>
internal sealed class RoleRun
{
    private readonly RoleRunContext _context;
    private readonly Warrant _warrant;
    private readonly ResourceWatch _watch;
    private readonly List<HeldUnit> _held;
    private readonly Dictionary<ResourceName, ResourceRun> _runs = [];
    private readonly ConcurrentDictionary<ResourceName, DiskResource> _disks = []; // Also read by Abandon.
    private readonly Dictionary<ResourceName, RestartBackoff> _backoffs = [];
    private readonly Channel<RoleInput> _inputs = Channel.CreateUnbounded<RoleInput>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _abandoned = new();
    private readonly Signal _offline = new();
    private readonly bool _handedOver;
    private readonly RoleReporter _reporter;
    private RoleMachine _machine;

    /// <summary>Begins a run.</summary>
    /// <param name="held">What the leash holds of it from an agent before this one.</param>
    /// <param name="handedOver">The owner before was seen to take it offline just now, and nothing was started here since.</param>
    /// <param name="leaving">The role is being released: what is left of it is ended, and nothing is started for that.</param>
    public RoleRun(RoleSpec spec, Epoch epoch, long incarnation, IEnumerable<HeldUnit> held, bool leaving, bool handedOver, Arrival arrival, RoleRunContext context)
    {
        (_context, Epoch, _handedOver) = (context, epoch, handedOver);
        _warrant = new Warrant(spec.Name.Value, incarnation, epoch.ToLeash());
        _held = [.. held];
        _machine = RoleMachine.For(spec, name => _held.Exists(unit => unit.Unit == UnitOf(spec, name)));
        _watch = new ResourceWatch(context, _warrant, _inputs.Writer, () => _machine);
        _reporter = new RoleReporter(context, epoch, arrival, _machine);
        _ = LoopAsync();
        _inputs.Writer.TryWrite(leaving ? new RoleInput.Leave() : new RoleInput.Begin());
    }

    /// <summary>Gets the epoch it runs at.</summary>
    public Epoch Epoch { get; }

    /// <summary>Gets the declaration it follows.</summary>
    public RoleSpec Spec => _machine.Spec;

    /// <summary>Gets what there is to report.</summary>
    public RoleStatus Status => _reporter.Status;

    /// <summary>Gets whether everything of it is online.</summary>
    public bool IsWhole => _machine.IsWhole;

    /// <summary>Gets a task that ends when, after <see cref="Leave"/>, everything is verified offline.</summary>
    public Task Offline => _offline.Task;

    /// <summary>Raised when <see cref="Status"/> changed.</summary>
    public event Action? Changed;

    /// <summary>Takes a new declaration.</summary>
    public void Declare(RoleSpec spec) => _inputs.Writer.TryWrite(new RoleInput.Declared(spec));

    /// <summary>Lets the resources prepare, then takes everything offline.</summary>
    public void Leave() => _inputs.Writer.TryWrite(new RoleInput.PrepareRelease());

    /// <summary>Takes <see cref="Leave"/> back. It has no effect once everything is offline.</summary>
    public void Stay() => _inputs.Writer.TryWrite(new RoleInput.Stay());

    /// <summary>The leash saw the main process of a unit of this role end.</summary>
    public void OnExit(string unit, int processId, int exitCode)
    {
        var resource = _machine.Spec.Resources.FirstOrDefault(r => $"{Spec.Name}/{r.Name}" == unit);
        if (resource is null) return;
        var how = exitCode is > 128 and <= 128 + 64 ? $"its process was killed by signal {exitCode - 128}" : $"its process exited with code {exitCode}";
        if (exitCode == 0 && resource.Type == "process") how += " (run a forking daemon with its foreground option, or use resource type service or script)";
        _inputs.Writer.TryWrite(new RoleInput.Exited(resource.Name, processId, $"{how}; its output is in {ProgramLog.Of(_context.LogDirectory, Spec.Name, resource.Name)}"));
    }

    /// <summary>The leash ended everything: stop watching, make no more effects.</summary>
    public void Abandon()
    {
        _abandoned.Cancel();
        foreach (var disk in _disks.Values) _ = disk.ClearAfterExpiryAsync();
        _inputs.Writer.TryComplete();
        _offline.Cancel();
    }

    private async Task LoopAsync()
    {
        // Not ReadAllAsync, which goes on anywhere: inputs are taken in the run's own context.
        while (await _inputs.Reader.WaitToReadAsync())
        {
            if (!_inputs.Reader.TryRead(out var input)) continue;
            if (_abandoned.IsCancellationRequested) return;
            if (input is RoleInput.PrepareRelease)
            {
                _ = PrepareReleaseAsync();
                continue;
            }

            if (input is RoleInput.Kept kept) _held.Add(kept.Unit);
            var before = _machine;
            (_machine, var actions) = before.On(input, _context.Clock.Now);
            if (input is RoleInput.Noticed noticed) Tell(noticed);
            if (input is RoleInput.Readiness ready && before.Cells.TryGetValue(ready.Resource, out var was) && _machine.Cells[ready.Resource].IsReady != was.IsReady)
                Tell(ready.Problem is null ? "resource.ready" : "resource.not-ready", ready.Resource, ready.Problem is null ? $"{ready.Resource} is ready again." : $"{ready.Resource} is running but not ready: {ready.Problem}.");
            if (FailureIn(input, before, _machine) is var (resource, reason))
            {
                Tell("resource.failed", resource, $"{resource} failed: {reason}.");
                if (input is not RoleInput.Failed { WorksElsewhere: true }) BackoffOf(resource).OnFailure(_context.Clock.Now);
            }

            foreach (var action in actions) Carry(action);
            if (_held.Count > 0 && _machine is { Observing: false, Leaving: false }) _ = EndUndeclaredAsync();
            if (_reporter.Update(_machine, IsReserved())) Changed?.Invoke();
            if (_machine is { Leaving: true, IsOffline: true })
            {
                foreach (var left in _held.OrderBy(unit => unit.Kind)) await EndAsync(left);
                _offline.Set();
                return;
            }
        }
    }

    private async Task PrepareReleaseAsync()
    {
        try
        {
            var online = _runs.Where(run => _machine.Cells.GetValueOrDefault(run.Key)?.State == OnlineState.Online).ToList();
            await Task.WhenAll(online.Select(run => run.Value.Resource.PrepareReleaseAsync(_abandoned.Token)));
        }
        finally
        {
            _inputs.Writer.TryWrite(new RoleInput.Leave()); // The stop that follows reports what is still wrong.
        }
    }

    private static (ResourceName Resource, string Reason)? FailureIn(RoleInput input, RoleMachine before, RoleMachine after)
    {
        if (input is RoleInput.Failed failed) return (failed.Resource, failed.Reason);
        // Whether an exit counts, the machine decides; what failed has to go offline once.
        var about = input switch { RoleInput.Exited exited => exited.Resource, RoleInput.Launched launched => launched.Resource, _ => (ResourceName?)null };
        return about is { } resource && after.Cells.TryGetValue(resource, out var cell) && cell.Cycle && !before.Cells[resource].Cycle ? (resource, cell.Reason) : null;
    }

    private void Tell(RoleInput.Noticed noticed) => Tell(noticed.Problem is null ? "resource.well" : "resource.problem", noticed.Resource, noticed.Problem is { } problem
        ? $"{noticed.Resource} has a problem: {problem}. Automatic recovery is disabled during maintenance." : $"{noticed.Resource} is healthy again.");

    private void Carry(RoleAction action)
    {
        switch (action)
        {
            case RoleAction.Start start:
                var spec = _machine.Cells[start.Resource].Spec;
                if (Create(spec, out var whyNot) is not { } run)
                {
                    _inputs.Writer.TryWrite(new RoleInput.Failed(start.Resource, whyNot.TrimEnd('.')));
                    break;
                }

                run.Watch = StartAsync(run, TakeHeld(spec), BackoffOf(spec.Name).OnStart(_context.Clock.Now));
                break;
            case RoleAction.Update update:
                var changed = _machine.Cells[update.Resource].Spec;
                if (_runs.TryGetValue(update.Resource, out var present) && Make(changed, out _) is { } resource) present.Update(changed, resource);
                break;
            case RoleAction.Stop stop:
                TakeHeld(_machine.Cells[stop.Resource].Spec); // No later start shall take it for running.
                // Without a run it was an agent before this one that started it, or it is one that only a newer version can make.
                if (_runs.GetValueOrDefault(stop.Resource) is { } running || (running = Create(_machine.Cells[stop.Resource].Spec, out _)) is not null) _ = StopAsync(stop.Resource, running);
                else _inputs.Writer.TryWrite(new RoleInput.WentOffline(stop.Resource));
                break;
        }
    }

    private RestartBackoff BackoffOf(ResourceName resource) => _backoffs.TryGetValue(resource, out var backoff) ? backoff : _backoffs[resource] = new();

    private HeldUnit? TakeHeld(ResourceSpec spec)
    {
        var held = _held.Find(unit => unit.Unit == UnitOf(Spec, spec.Name) && unit.Kind == KindOf(spec));
        if (held is not null) _held.Remove(held);
        return held;
    }

    private ResourceRun? Create(ResourceSpec spec, out string whyNot) =>
        Make(spec, out whyNot) is { } resource ? _runs[spec.Name] = new(spec, resource, _abandoned.Token) : null;

    /// <summary>Null when this build cannot make such a resource: a newer one may have been told to.</summary>
    private IResource? Make(ResourceSpec spec, out string whyNot)
    {
        whyNot = "";
        if (!ResourceTypes.TryFind(spec.Type, out var type))
        {
            whyNot = ResourceTypes.Unknown(spec.Type);
            return null;
        }

        try
        {
            var resource = type.Create(new ResourceContext
            {
                Role = _machine.Spec, Resource = spec, Node = _context.Node, Warrant = _warrant, Leash = _context.Leash, Peers = _context.Peers, Jobs = _context.Jobs,
                HandedOver = _handedOver && !_runs.ContainsKey(spec.Name), LogDirectory = _context.LogDirectory, Logs = _context.Logs, RunDirectory = _context.RunDirectory, Time = _context.Time, Logger = _context.Logger,
                DataGuard = _context.DataGuard,
                IsInMaintenance = () => _machine.Observing,
                ReportImpairment = impairment => _inputs.Writer.TryWrite(new RoleInput.Impaired(spec.Name, impairment)),
                Replicas = _context.Replicas,
                Tell = (kind, message) => Tell(kind, spec.Name, message), Logins = _context.Logins, Secrets = _context.Secrets, Databases = _context.Databases, IsVolumeInUse = _context.IsVolumeInUse, Migrations = _context.Migrations, WriteBacks = _context.WriteBacks, DeviceClaims = _context.DeviceClaims, Abandoned = _abandoned.Token, ReportWaiting = reason => _inputs.Writer.TryWrite(new RoleInput.Waiting(spec.Name, reason)),
            });
            if (resource is DiskResource disk) _disks[spec.Name] = disk;
            return resource;
        }
        catch (Exception exception)
        {
            whyNot = $"this version cannot create the resource: {exception.Message}"; // Whatever it is: a run that broke here could be neither moved nor stopped.
            return null;
        }
    }

    private static string UnitOf(RoleSpec role, ResourceName resource) => $"{role.Name}/{resource}";

    /// <summary>Brings a resource online and watches it until it fails or is stopped.</summary>
    private async Task StartAsync(ResourceRun run, HeldUnit? held, TimeSpan delay)
    {
        var (name, stopped) = (run.Spec.Name, run.Stop.Token);
        try
        {
            if (delay > TimeSpan.Zero)
            {
                Tell("resource.backoff", name, $"{name} keeps failing and will be restarted in {Durations.Format(delay)}.");
                await Task.Delay(delay, _context.Time, stopped);
            }

            using (var limit = new CancellationTokenSource())
            using (var linked = CancellationTokenSource.CreateLinkedTokenSource(stopped, limit.Token))
            {
                var timing = LimitAsync(run, limit, linked.Token);
                try
                {
                    var resource = run.Resource;
                    if (held is null)
                    {
                        await resource.OnlineAsync(linked.Token);
                    }
                    else if (!await resource.TryAdoptAsync(held, linked.Token))
                    {
                        _inputs.Writer.TryWrite(new RoleInput.NotAdopted(name));
                        return;
                    }

                    if (resource.ProcessId != 0) _inputs.Writer.TryWrite(new RoleInput.Launched(name, resource.ProcessId));
                    await resource.UntilReadyAsync(linked.Token);
                    if (await StopsStrayDatabaseAsync(run, linked.Token)) return;
                    await _watch.UntilReadyAsync(run, linked.Token);
                    if (run.Spec.Probes.Length > 0 && await StopsStrayDatabaseAsync(run, linked.Token)) return;
                }
                catch (OperationCanceledException) when (limit.IsCancellationRequested && !stopped.IsCancellationRequested)
                {
                    throw new HoldfastException(ErrorKind.Unavailable, "resource.start-timeout", $"it was not online within {run.StartTimeout.TotalSeconds:0.#} s{run.LastProblem}");
                }
                finally
                {
                    limit.Cancel();
                    await timing;
                }
            }

            run.IsSettling = held is null && Settling.AppliesTo(run.Spec);
            _inputs.Writer.TryWrite(new RoleInput.CameOnline(name, run.IsSettling));
            _ = _context.DataGuard?.WatchAsync(Spec.Name, run.Spec, (kind, text) => Tell(kind, name, text), stopped);
            if (_context.DataGuard is { } guard && DataGuard.IsProgram(run.Spec)) _ = WatchPlacesAsync(guard, run);
            while (!await _watch.WatchAsync(run, run.Changed, stopped))
            {
            }
        }
        catch (OperationCanceledException) when (stopped.IsCancellationRequested)
        {
        }
        catch (LeashRefusedException exception) when (exception.Code != "leash.failed")
        {
            // The lease is over or the epoch closed: not the resource's fault, and the run is about to be left or abandoned.
            Tell("resource.refused", name, $"{name} was not started: {exception.Message}");
            if (exception.Code == "leash.epoch-closed") _inputs.Writer.TryWrite(new RoleInput.Closed(exception.Message));
        }
        catch (Exception exception)
        {
            // Also what nobody thought of: a resource that is neither online nor failed could never be stopped or moved.
            var local = exception is HoldfastException { Code: "resource.interface-down" or "resource.data-different" };
            _inputs.Writer.TryWrite(new RoleInput.Failed(name, exception.Message.TrimEnd('.'), WorksElsewhere: local));
        }
    }

    private async Task<bool> StopsStrayDatabaseAsync(ResourceRun run, CancellationToken cancellationToken)
    {
        if (_context.DataGuard is not { } guard
            || await guard.FindStrayDatabaseAsync(Spec, run.Spec, cancellationToken) is not { } problem) return false;
        FailForGood(run, problem);
        return true;
    }

    private async Task WatchPlacesAsync(DataGuard guard, ResourceRun run)
    {
        try
        {
            FailForGood(run, await guard.WatchPlacesAsync(() => Spec, run.Spec, run.Stop.Token));
        }
        catch (OperationCanceledException)
        {
            // The resource stops.
        }
        catch (Exception error)
        {
            Tell("resource.problem", run.Spec.Name, $"The data of {run.Spec.Name} cannot be checked: {error.Message}");
        }
    }

    private void FailForGood(ResourceRun run, string reason) =>
        _inputs.Writer.TryWrite(new RoleInput.Failed(run.Spec.Name, reason, WorksElsewhere: true) { IsFinal = true });

    /// <summary>Cancels a start that takes longer than it may by the present declaration.</summary>
    private async Task LimitAsync(ResourceRun run, CancellationTokenSource limit, CancellationToken over)
    {
        var begun = _context.Time.GetTimestamp();
        while (!over.IsCancellationRequested)
        {
            var changed = run.Changed;
            var rest = run.StartTimeout - _context.Time.GetElapsedTime(begun);
            if (rest <= TimeSpan.Zero) limit.Cancel();
            else await _context.Time.PauseUntilAsync(rest, changed, over);
        }
    }

    /// <summary>Takes a resource offline; tries again until it is verified, because nothing else may own the role before.</summary>
    private async Task StopAsync(ResourceName name, ResourceRun run)
    {
        run.Stop.Cancel();
        await run.Watch;
        while (!_abandoned.IsCancellationRequested)
        {
            try
            {
                if (KindOf(run.Spec) != UnitKind.Process && run.Spec.Probes.Any(probe => probe.Kind == ProbeKind.Command))
                    await _context.Leash.StopAsync($"{Spec.Name}/{name}", 9, TimeSpan.Zero, _abandoned.Token); // The namespace that its command probes ran in.
                // Whoever reads a disk holds it: a backup must not be what a role waits for.
                using var room = _context.Jobs is { } jobs && FolderLeavingWith(run.Spec) is { } folder ? await jobs.MakeRoomAsync(Spec.Name, folder, _abandoned.Token) : null;
                await run.Resource.OfflineAsync(_abandoned.Token);
                _inputs.Writer.TryWrite(new RoleInput.WentOffline(name));
                return;
            }
            catch (OperationCanceledException) when (_abandoned.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                if (await TryKeepAsync(name, run)) return;
                Tell("resource.stop-failed", name, $"{name} could not be taken offline: {exception.Message} Retrying.");
                _inputs.Writer.TryWrite(new RoleInput.StopFailed(name, exception.Message.TrimEnd('.')));
                try
                {
                    await Task.Delay(TimeSpan.FromSeconds(1), _context.Time, _abandoned.Token);
                }
                catch (OperationCanceledException)
                {
                    return;
                }
            }
        }
    }

    /// <summary>Gives up the stop of a resource that is wanted again, if it still works.</summary>
    private async Task<bool> TryKeepAsync(ResourceName name, ResourceRun run)
    {
        if (!_machine.WantsBack(name)) return false;
        try
        {
            var units = (await _context.Leash.GetStateAsync(_abandoned.Token)).Units;
            var held = Array.Find(units, unit => unit.Unit == UnitOf(Spec, name) && unit.Kind == KindOf(run.Spec));
            return held is not null && await run.Resource.TryAdoptAsync(held, _abandoned.Token)
                && _inputs.Writer.TryWrite(new RoleInput.Kept(name, held));
        }
        catch (Exception)
        {
            return false; // Whatever it was, the stop is repeated and reports its own error.
        }
    }

    /// <summary>A volume's server takes only its disk along. Backups must stop before it does, while their reads are still answered.</summary>
    private string? FolderLeavingWith(ResourceSpec resource) =>
        Spec is { Volume: not null, Name.Node: null } ? VolumeSettings.DiskTargetOf(Spec.Name) : RoleDisks.FolderOf(resource);

    /// <summary>Ends what is left of resources that were taken out of the declaration before an earlier agent had stopped them.</summary>
    private async Task EndUndeclaredAsync()
    {
        // What a resource has beside its own unit is named ROLE/RESOURCE.PART.
        var undeclared = _held.FindAll(unit => _machine.Cells.Keys.All(name => UnitOf(Spec, name) != unit.Unit.Split('.')[0]));
        _held.RemoveAll(undeclared.Contains);
        foreach (var unit in undeclared.OrderBy(unit => unit.Kind))
        {
            _context.Journal.Add("role.stray", $"Stopping {unit.Unit}, which is no longer configured.", Spec.Name.Value, epoch: Epoch.ToString());
            if (!await EndAsync(unit)) return; // A disk that is still mounted keeps its reservation.
        }
    }

    /// <summary>Ends what an earlier agent left of this role and no start here has adopted; false when that is not verified.</summary>
    private async Task<bool> EndAsync(HeldUnit unit)
    {
        try
        {
            await _context.Leash.EndAsync(unit, _abandoned.Token);
            return true;
        }
        catch (Exception exception) when (exception is LeashRefusedException or OperationCanceledException)
        {
            return false; // Closing the epoch asks again, and is refused while anything is left.
        }
    }

    /// <summary>What the leash holds for a resource of this type when it is online.</summary>
    private static UnitKind KindOf(ResourceSpec spec) => spec.Type switch
    {
        "ip-address" => UnitKind.Address,
        "disk" => UnitKind.Mount,
        _ => UnitKind.Process,
    };

    /// <summary>Whether every disk that would make the role wait for a word is reserved, and may do without it then.</summary>
    private bool IsReserved() => _machine.Spec.Resources.Where(SpecCompiler.NeedsConfirmedEnd).ToList() is { Count: > 0 } disks // A role that needs it for a reason unknown here has none.
        && disks.TrueForAll(disk => DiskResourceType.TrustsReservation(disk) && _runs.TryGetValue(disk.Name, out var run) && run.IsReserved);

    private void Tell(string kind, ResourceName resource, string message) =>
        _context.Journal.Add(kind, message, Spec.Name.Value, resource.Value, Epoch.ToString());
}
