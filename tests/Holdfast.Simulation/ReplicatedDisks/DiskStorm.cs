using Holdfast.Cluster.Naming;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Simulation.Engine;

namespace Holdfast.Simulation.ReplicatedDisks;

/// <summary>
/// Runs <see cref="ReplicaRules"/> on <see cref="DrbdModel"/> under random faults. Views are stale, commits are late,
/// and anything can happen between two steps of a plan. No lease stops a former owner from writing. Even seeds have a
/// record with evidence, and devices that return older, blank or enlarged.
/// </summary>
public sealed class DiskStorm
{
    public const string LostWrite = "lacks an acknowledged write";
    public const string NoRecovery = "did not recover";

    /// <summary>The writes that a rollback loses: more than can be in flight.</summary>
    private const int LostWrites = 3;

    private readonly Random _random;
    private readonly DiskMistake _mistake;
    private readonly DrbdModel _drbd;
    private readonly Host[] _hosts;
    private readonly List<int> _acknowledged = [];
    private readonly List<(Stored Judged, DiskRecord Next)> _late = [];
    private readonly List<(NodeName Node, object What)> _history = [];
    private Stored _store;
    private bool _isLinkUp = true;
    private int _writes;
    private DateTimeOffset _now;

    private DiskStorm(int seed, DiskMistake mistake)
    {
        (_random, _mistake, _drbd) = (new(seed), mistake, new(Acknowledge));
        _hosts = [new(new("a"), _drbd.Devices[0]), new(new("b"), _drbd.Devices[1])];
        var copies = _hosts.Select(host => new DiskReplica
        {
            Node = host.Name,
            Id = "",
            Device = "",
            Address = "",
            State = ReplicaState.Current,
        });
        _store = new(
            new()
            {
                Version = seed % 2 == 0 ? DiskRecord.EvidenceVersion : 1,
                Uuid = "data",
                Name = "data",
                Port = 7900,
                Generation = 1,
                Copies = [.. copies],
            },
            null
        );
    }

    /// <summary>Returns the number of acknowledged writes.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    public static int Play(int seed, DiskMistake mistake = DiskMistake.None)
    {
        var storm = new DiskStorm(seed, mistake);
        for (var round = 0; round < 4; round++)
        {
            storm.Recover();
            for (var (step, odds) = (0, storm._random.Next(2, 12)); step < 150; step++)
            {
                var host = storm._hosts[storm._random.Next(2)];
                if (storm._random.Next(odds) == 0)
                    storm.Disturb(host);
                else
                    storm.Advance(host);
            }
        }

        storm.Recover();
        return storm._acknowledged.Count;
    }

    private ReplicaState StateOf(Host host) => _store.Disk.On(host.Name)!.State;

    private JournalMark? MarkOf(Host host) => _store.Disk.On(host.Name)!.Mark;

    // The agent releases a resync only when it has no plan left, so after it has committed the start.
    private bool IsResyncHeld(Host target) =>
        target.Device.State?.Link == DrbdLink.SyncTarget
        && _store.Disk.On(target.Name) is { State: ReplicaState.Outdated, Mark: not null };

    private void Acknowledge(ModelDevice device, int number)
    {
        if (_hosts.Any(host => host.Device == device && host.IsWriting))
            _acknowledged.Add(number);
    }

    private void Advance(Host host)
    {
        _now += TimeSpan.FromSeconds(20);
        switch (_random.Next(8))
        {
            case 0 when _isLinkUp:
                if (!_hosts.Any(IsResyncHeld))
                    _drbd.Progress();
                break;
            case 0:
                _drbd.LoseConnection();
                break;
            case 1 when host.IsWriting:
                _drbd.Write(host.Device, ++_writes, _isLinkUp);
                break;
            case 2 or 3 when host.ReachesStore:
                host.View = _store;
                break;
            case > 3 when host.View is not null:
                if (host.Plan is null)
                    Decide(host, host.View);
                else
                    CarryOut(host, host.Plan);
                break;
        }

        // A copy that could be promoted now.
        if (StateOf(host) == ReplicaState.Current && host.Device.State?.Disk >= DrbdDisk.Consistent)
            Require(host.Device.Data.IsSupersetOf(_acknowledged), $"The current copy on {host.Name} {LostWrite}");
    }

    private void Decide(Host host, Stored view)
    {
        var intent =
            view.Owner != host
                ? host.IsWriting
                    ? ReplicaIntent.Release
                    : ReplicaIntent.Abandon
                : host.IsWriting
                    ? ReplicaIntent.Keep
                    : view.Disk.On(host.Name)!.State == ReplicaState.Current
                    || _mistake == DiskMistake.PromoteOutdatedCopy
                        ? ReplicaIntent.Promote
                        : ReplicaIntent.Abandon;
        var drbd = host.Device.State is { } state
            ? state with
            {
                HasPendingIo = host.Device.Pending is not null,
                Bytes = 1,
                OutOfSyncBytes = host.Device.IsAllMarked ? 1 : 0,
            }
            : null;
        var facts = new ReplicaFacts(view.Disk, host.Name, drbd, intent)
        {
            Now = _now,
            PeerOwnsRole = view.Owner is not null && view.Owner != host,
            WasDetachedIntact = host.WasDetachedIntact,
        };
        if (!host.Device.IsBroken && (ReplicaRules.NeedsEvidence(facts) || _random.Next(20) == 0))
            facts = facts with { Evidence = host.Device.Evidence };
        if (intent == ReplicaIntent.Promote && ReplicaRules.IsPromoted(facts))
            host.IsWriting = true;
        else
            (host.Plan, host.Judged, host.Seen) = (MistakenRules.Next(facts, _mistake), view, facts.Drbd);
    }

    private void CarryOut(Host host, ReplicaPlan plan)
    {
        host.Plan = null;
        if (plan.Record is { } next)
        {
            if (!host.ReachesStore)
                _late.Add((host.Judged!, next));
            if (host.ReachesStore ? Commit(host, host.Judged!, next) : _mistake == DiskMistake.UnknownCountsAsCommitted)
                (host.Plan, host.View) = (plan with { Record = null }, host.ReachesStore ? _store : host.View);
        }
        else if (plan.Steps is [var step, .. var rest] && !(step == DrbdStep.Demote && host.IsWriting))
        {
            host.WasDetachedIntact =
                step != DrbdStep.Attach
                && (host.WasDetachedIntact || (step == DrbdStep.Abort && host.Seen!.Disk == DrbdDisk.UpToDate));
            _history.Add((host.Name, step));
            if (_drbd.Run(host.Device, step) && !rest.IsEmpty)
                host.Plan = ReplicaPlan.Do(rest);
        }
    }

    private bool Commit(Host host, Stored judged, DiskRecord next)
    {
        if (!ReferenceEquals(judged, _store) && _mistake != DiskMistake.CommitWithoutCondition)
            return false;
        foreach (var target in _hosts.Where(one => StateOf(one) == ReplicaState.Outdated && one.Device.IsAttached))
        {
            if (next.On(target.Name)!.State == ReplicaState.Current)
                Require(target.Device.Data.IsSupersetOf(_acknowledged), $"The new copy on {target.Name} {LostWrite}");
        }

        _store = _store with { Disk = next };
        _history.Add((host.Name, (next.Copies[0].State, next.Copies[1].State, next.Primary)));
        return true;
    }

    private void Disturb(Host host)
    {
        var fault = _random.GetItems(Enum.GetValues<Fault>(), 1)[0];
        _history.Add((host.Name, fault));
        switch (fault)
        {
            case Fault.Link:
                _isLinkUp = !_isLinkUp;
                break;
            case Fault.Store:
                host.ReachesStore = !host.ReachesStore;
                break;
            case Fault.LateCommit when _late.Count > 0:
                var (judged, next) = _late[_random.Next(_late.Count)];
                Commit(host, judged, next);
                break;
            case Fault.Takeover:
                _store = _store with { Owner = _random.Next(4) == 0 ? null : host };
                break;
            case Fault.Kill:
                host.IsWriting = false;
                break;
            case Fault.Rollback or Fault.Blank when MayLoseData(host):
                var kept = fault == Fault.Blank ? 0 : host.Device.Data.Count - LostWrites;
                host.Device.Hidden = [.. host.Device.Data.Order().Skip(kept)];
                host.Device.Data = host.Device.Data.Except(host.Device.Hidden);
                host.Device.IsBlank = fault == Fault.Blank;
                goto case Fault.Power;
            case Fault.Enlarge when _store.Disk.HasEvidence && _random.Next(4) == 0:
                host.Device.IsAllMarked = true;
                goto case Fault.Power;
            case Fault.Power:
                _drbd.PowerOff(host.Device);
                host.IsWriting = false;
                goto case Fault.Agent;
            case Fault.Agent:
                (host.Plan, host.View, host.WasDetachedIntact) = (null, null, false);
                break;
            case Fault.Disk when host.Device.IsBroken || _random.Next(3) == 0:
                host.Device.IsBroken = !host.Device.IsBroken;
                if (host.Device.IsBroken)
                    _drbd.Detach(host.Device);
                break;
        }
    }

    /// <summary>
    /// Whether the other copy stays current and has every write. An outdated copy must go back before its mark.
    /// </summary>
    private bool MayLoseData(Host host)
    {
        var other = _hosts.First(one => one != host);
        return _store.Disk.HasEvidence
            && other.Plan?.Record is null
            && !(StateOf(host) == ReplicaState.Outdated && host.Device.Data.Count - LostWrites >= MarkOf(host)?.Settled)
            && !_late.Exists(commit => ReferenceEquals(commit.Judged, _store))
            && host.Device is { IsAhead: false, Data.Count: > LostWrites }
            && other.Device is { IsInconsistent: false, IsBroken: false }
            && _hosts.All(one => one.Device.Hidden.IsEmpty)
            && other.Device.Data.IsSupersetOf(_acknowledged)
            && StateOf(other) == ReplicaState.Current
            && MarkOf(other) is not null;
    }

    /// <summary>Ends all faults. The only manual step is to replace a failed device.</summary>
    private void Recover()
    {
        _isLinkUp = true;
        _late.Clear();
        foreach (var host in _hosts)
            (host.ReachesStore, host.Device.IsBroken) = (true, false);
        for (var step = 0; !IsHealthy(); step++)
        {
            Require(step < 3_000, $"The disk {NoRecovery}");
            var host = _hosts[_random.Next(2)];
            if (
                StateOf(host) == ReplicaState.Current
                && (_store.Owner is null || StateOf(_store.Owner) != ReplicaState.Current)
            )
                _store = _store with { Owner = host };

            // In the product, a role that returns to a node starts there again.
            host.IsWriting &=
                _store.Owner == host
                && host.Device.State is { HasData: true }
                && StateOf(host) != ReplicaState.Unconfirmed;
            if (StateOf(host) == ReplicaState.Failed && host is { Device.State: null, Plan: null })
            {
                (host.Device.Data, host.Device.IsInconsistent, host.Device.HasForgotten) = ([], true, true);
                Commit(host, _store, _store.Disk.With(host.Name, ReplicaState.Outdated, default));
            }

            Advance(host);
        }

        Require(_hosts[0].Device.Data.IsSupersetOf(_acknowledged), $"The disk {LostWrite}");
        Require(_hosts[0].Device.Data.SetEquals(_hosts[1].Device.Data), "The copies have diverged");
    }

    private bool IsHealthy() =>
        _store.Owner is { IsWriting: true, Device.State.IsMirrored: true }
        && _hosts.All(host => StateOf(host) == ReplicaState.Current);

    private void Require(bool holds, string violation)
    {
        if (!holds)
            throw new SimulationException(
                $"{violation}.\n{_hosts[0].Device.State}\n{_hosts[1].Device.State}\n"
                    + string.Join(' ', _history.TakeLast(50))
            );
    }

    private enum Fault
    {
        Link,
        Store,
        LateCommit,
        Takeover,
        Kill,
        Power,
        Agent,
        Disk,
        Rollback,
        Blank,
        Enlarge,
    }

    /// <summary>The disk's record and the role's placement. Each instance is a revision.</summary>
    private sealed record Stored(DiskRecord Disk, Host? Owner);

    private sealed class Host(NodeName name, ModelDevice device)
    {
        public NodeName Name => name;
        public ModelDevice Device => device;
        public bool ReachesStore { get; set; }
        public bool IsWriting { get; set; }
        public bool WasDetachedIntact { get; set; }
        public Stored? View { get; set; }
        public Stored? Judged { get; set; }
        public DrbdState? Seen { get; set; }
        public ReplicaPlan? Plan { get; set; }
    }
}
