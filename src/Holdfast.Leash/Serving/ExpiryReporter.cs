using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Units;

namespace Holdfast.Leash.Serving;

/// <summary>Looks after each batch of the queue at what the guard's threads have done: tells the agent, logs, tidies the lists.</summary>
internal sealed class ExpiryReporter(LeashShell shell, RevokeList revokes, Guard guard)
{
    private long _expiredTold;
    private long _cleanTold;
    private bool _stuckTold;
    private bool _wasSilent;
    private long _slowTold;

    public void Look()
    {
        LogSuspension();
        long incarnation;
        bool expired, clean;
        string reason;
        TimeSpan took;
        UnitEntry[] gone = [];
        lock (shell.Gate)
        {
            var core = shell.Core;
            (incarnation, expired, clean, reason, took) = (core.Incarnation, core.Expired, core.Clean, core.ExpiryReason, core.LastSweep);
            if (!expired) return;
            if (core.Obstacle is { } obstacle) reason = $"{reason} ({obstacle.Unit})";
            // A process leaves the list when its namespace's parent was reaped. With the deliberate fault nothing is really gone.
            if (clean && !shell.Settings.IgnoreDeadline) gone = [.. core.Units.Where(unit => unit.Gone && unit is not ProcessUnit)];
        }

        if (_expiredTold != incarnation)
        {
            _expiredTold = incarnation;
            Log.Write("expired", $"incarnation {incarnation} ended: {reason}");
            shell.Tell(new LeashEvent.Expired(incarnation, reason));
        }

        foreach (var unit in gone)
        {
            shell.Remove(unit);
            revokes.Remove(unit);
        }

        if (guard.Stuck && !_stuckTold)
        {
            string left;
            TimeSpan killTime;
            lock (shell.Gate) (left, killTime) = (shell.Core.Describe(), shell.KillTime);
            Log.Write("stuck", $"not clean {killTime.TotalMilliseconds:0} ms after the deadline, still there: {left}{(shell.Settings.ResetWhenStuck ? "; resetting the machine" : "")}");
        }

        if (guard.Slow && _slowTold != incarnation)
        {
            _slowTold = incarnation;
            string left;
            lock (shell.Gate) left = shell.Core.Describe();
            Log.Write("slow-exit", $"no reset is needed, these can no longer write and are still exiting: {left}");
        }

        _stuckTold = guard.Stuck;
        if (!clean || _cleanTold == incarnation) return;
        _cleanTold = incarnation;
        Log.Write("clean", $"all resources of incarnation {incarnation} stopped in {took.TotalMilliseconds:0.0} ms");
        shell.Tell(new LeashEvent.Clean(incarnation, took));
    }

    private void LogSuspension()
    {
        bool silent, expired;
        lock (shell.Gate) (silent, expired) = (shell.Core.Silent, shell.Core.Expired);
        if (silent == _wasSilent) return;
        _wasSilent = silent;
        if (silent) Log.Write("suspended", "the lease ran out; processes are frozen and addresses withdrawn");
        else if (!expired) Log.Write("resumed", "the lease was extended; the roles continue");
    }
}
