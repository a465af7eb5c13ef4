using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Failsafe;

/// <summary>Reports failsafe mode and suspension as events and in the status. It decides nothing.</summary>
internal sealed class LeaseModeReporter(
    NodeName node,
    LeaseKeeper keeper,
    PromiseExchange exchange,
    ILeash leash,
    INodeClock clock,
    TimeProvider time,
    EventJournal journal
)
{
    private const string None = "none";
    private const string Held = "held";
    private const string Failsafe = "failsafe";
    private const string Suspended = "suspended";

    /// <summary>Gets <c>held</c>, <c>failsafe</c>, <c>suspended</c> or <c>none</c>.</summary>
    public string Mode =>
        keeper.Holds ? Held
        : keeper.Standing.RunsAt(clock.Now) ? Failsafe
        : IsSilent ? Suspended
        : None;

    /// <summary>Gets whether the store is unavailable while every member and witness answers.</summary>
    public bool IsFailsafe => Mode == Failsafe;

    /// <summary>Gets whether this node's roles may run, with or without the store.</summary>
    public bool RolesRun => Mode is Held or Failsafe;

    /// <summary>Gets the status warning in failsafe mode and during a suspension; otherwise null.</summary>
    public string? Warning => WarningFor(Mode);

    private bool IsSilent { get; set; }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (reported, incarnation, since) = (None, 0L, clock.Now);
        while (true)
        {
            await Task.Delay(keeper.RenewInterval, time, cancellationToken);
            var state = keeper.Standing.RunsAt(clock.Now) ? null : await leash.GetStateAsync(cancellationToken);
            IsSilent = state is { Silent: true };
            var (mode, current) = (Mode, state?.Incarnation ?? keeper.Standing.Incarnation);
            if (current != incarnation)
                (reported, incarnation) = (None, current);
            if (mode == reported || mode == None)
                continue;

            var seconds = clock.Now.ObservedSince(since).TotalSeconds;
            if (reported == Suspended)
                journal.Add(
                    "lease.resumed",
                    $"Node {node} resumed its roles after {seconds:0.0} s. No other node took them over."
                );
            if (reported == Failsafe && mode == Held)
                journal.Add(
                    "lease.failsafe-ended",
                    $"Node {node} left failsafe mode after {seconds:0.0} s. The cluster store is back."
                );
            if (WarningFor(mode) is { } warning)
                journal.Add($"lease.{mode}", warning);
            (reported, since) = (mode, clock.Now);
        }
    }

    private string? WarningFor(string mode) =>
        mode switch
        {
            Failsafe => $"Node {node} is in failsafe mode: the cluster store is unavailable, but all nodes answer. "
                + "Roles keep running. They cannot move or fail over until the store is back.",
            Suspended => $"Node {node} has suspended its roles: it cannot renew its lease"
                + (exchange.Problem is { } problem ? $", and {problem}. " : ". ")
                + $"They resume if contact returns within {FailsafeRules.SuspensionLimit.TotalSeconds:0} s "
                + "and no other node has taken over.",
            _ => null,
        };
}
