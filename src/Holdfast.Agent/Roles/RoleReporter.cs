using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Roles;

/// <summary>Derives the status of a <see cref="RoleRun"/> from its state, and records the changes as events.</summary>
internal sealed class RoleReporter
{
    private readonly RoleRunContext _context;
    private readonly Epoch _epoch;
    private readonly Arrival _arrival;
    private readonly ClockReading _started;
    private (OnlineState State, string Reason) _lastEvent = (OnlineState.Offline, "");
    private bool _hasSettled;

    public RoleReporter(RoleRunContext context, Epoch epoch, Arrival arrival, RoleMachine machine)
    {
        (_context, _epoch, _arrival, _started) = (context, epoch, arrival, context.Clock.Now);
        Status = Describe(machine, isReserved: false, previous: null);
    }

    public RoleStatus Status { get; private set; }

    /// <summary>Returns whether the status has changed.</summary>
    public bool Update(RoleMachine machine, bool isReserved)
    {
        var status = Describe(machine, isReserved, Status);
        if (status == Status)
            return false;

        // A role that is stopped or moved while it settles has not failed, so its start belongs in the history.
        if (machine.Leaving && Settling.IsUnderWay(Status) && _lastEvent.State != OnlineState.Online)
            AddEvent(Status);

        var isSettled = status.State == OnlineState.Online && !Settling.IsUnderWay(status);
        _hasSettled |= isSettled;
        var isNews = status.State switch
        {
            OnlineState.Online => isSettled && _lastEvent.State != OnlineState.Online,
            OnlineState.Failed or OnlineState.Offline => _lastEvent != (status.State, status.Reason),
            _ => false,
        };
        if (isNews)
            AddEvent(status);
        Status = status;
        return true;
    }

    private static ResourceStatus StatusOf(ResourceName name, ResourceCell cell) =>
        cell switch
        {
            { State: OnlineState.Online, Problem: { } problem } => new(name, OnlineState.Failed, problem),
            { State: OnlineState.Online, Impairment: { } impairment } => new(name, OnlineState.Online, impairment),
            { State: OnlineState.Stopping, StopProblem: { } why } => new(name, cell.State, why) { IsStuck = true },
            { State: OnlineState.Online, IsSettling: true } => new(name, cell.State, Settling.Reason, IsSettling: true),
            _ => new(name, cell.Abandoned ? OnlineState.Failed : cell.State, cell.Reason),
        };

    private void AddEvent(RoleStatus status)
    {
        _lastEvent = (status.State, status.Reason);
        var (state, isOnline) = (status.State.ToString().ToLowerInvariant(), status.State == OnlineState.Online);
        var detail = isOnline ? $" at epoch {_epoch}" : $": {status.Reason}";
        _context.Journal.Add(
            $"role.{state}",
            $"Role {status.Role} is {state} on {_context.Node}{detail}.",
            status.Role.Value,
            epoch: _epoch.ToString(),
            data: isOnline ? new JournalData(Owner: OwnerOf(status)) : null
        );
    }

    private OwnerEntry OwnerOf(RoleStatus status)
    {
        var outage = _arrival.Kind is null or ChangeKind.FirstStart ? null : status.Takeovers.FirstOrDefault()?.Whole;
        return new(
            status.Role.Value,
            _context.Node.Value,
            _epoch.ToString(),
            Ended: false,
            _arrival.Kind,
            outage?.TotalSeconds
        );
    }

    private RoleStatus Describe(RoleMachine machine, bool isReserved, RoleStatus? previous)
    {
        var (state, reason) = machine.Summary();

        // A start that did not last has not ended the outage, so its measurement is withdrawn.
        if (!_hasSettled && state is OnlineState.Starting or OnlineState.Failed)
            previous = null;

        var now = _context.Clock.Now;
        var took = previous?.LastStartTook ?? (state == OnlineState.Online ? now.ObservedSince(_started) : null);
        var resources = machine.Spec.Resources.Where(resource => machine.Cells.ContainsKey(resource.Name));
        return new RoleStatus
        {
            Role = machine.Spec.Name,
            Node = _context.Node,
            Epoch = _epoch,
            State = state,
            Reason = reason,
            GivenUp = machine.GivenUp is not null,
            Idle = machine.IsIdle,
            IsReserved = isReserved,
            Resources = [.. resources.Select(resource => StatusOf(resource.Name, machine.Cells[resource.Name]))],
            LastStartTook = took,
            Takeovers = previous?.LastStartTook is not null ? previous.Takeovers : MeasureTakeover(took, now),
        };
    }

    private ImmutableArray<TakeoverMeasure> MeasureTakeover(TimeSpan? took, ClockReading now)
    {
        if (took is not { } start || _arrival.Kind is not { } kind)
            return _arrival.Earlier;
        TimeSpan? outage = _arrival.Since is { } since ? now.ObservedSince(since) : null;
        return [new(_context.Node, kind, start, outage), .. _arrival.Earlier.Take(RoleStatus.MeasuresKept - 1)];
    }
}
