using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Core;

// Suspension lies between the deadline and expiry (leases rules 26 and 27). Only a later deadline leads back from it.
internal sealed partial class LeashCore
{
    private TimeSpan _suspensionLimit;
    private HashSet<string> _fencedMounts = [];

    /// <summary>Gets or sets K. A suspension may use half of it; the rest is left for killing.</summary>
    public TimeSpan KillTime { get; set; }

    /// <summary>Gets whether the deadline has passed although the incarnation is not over.</summary>
    public bool Suspended { get; private set; }

    /// <summary>Gets whether the suspension has taken full effect.</summary>
    public bool Silent { get; private set; }

    /// <summary>Gets the unit that prevented the last suspension; null when none did.</summary>
    public UnitEntry? Obstacle { get; private set; }

    /// <summary>Gets whether a mounted shared volume allows a suspension.</summary>
    public bool AreVolumesFenced => _fencedMounts.Contains(SuspensionPolicy.SharedVolumes);

    public void SetSuspension(SuspensionPolicy policy) =>
        (_suspensionLimit, _fencedMounts) = (policy.Limit, [.. policy.FencedMounts]);

    /// <summary>Records that all processes are frozen and all addresses withdrawn.</summary>
    /// <param name="deadline">The deadline for which this was done. A report for an earlier one is ignored.</param>
    public void ConfirmSilent(LeashInstant deadline)
    {
        if (Suspended && deadline == Deadline)
            Silent = true;
    }

    /// <summary>Starts or continues a suspension, or expires if it cannot. Returns whether the state changed.</summary>
    private bool Suspend(LeashInstant now)
    {
        var overdue = Since(Deadline, now);
        Obstacle = FindObstacle();
        var failure =
            Obstacle is not null ? "the lease ran out and a resource cannot be suspended"
            : !Silent && overdue >= KillTime / 2 ? "the lease ran out and the roles were not suspended in time"
            : overdue >= _suspensionLimit ? "the lease ran out and was not renewed within the suspension limit"
            : null;
        if (failure is not null)
        {
            Latch(Silent ? now : Deadline, now, failure);
            return true;
        }

        var isNew = !Suspended;
        Suspended = true;
        return isNew;
    }

    private UnitEntry? FindObstacle()
    {
        foreach (var entry in _units)
        {
            if (!StandsInTheWay(entry))
                continue;
            var isChanging = entry.Kind != UnitKind.Process && entry.Phase == UnitPhase.Pending;
            var isUnfenced =
                entry.Kind is UnitKind.Mount or UnitKind.Reservation && !_fencedMounts.Contains(entry.Unit);
            if (isChanging || isUnfenced || !entry.CanSuspend)
                return entry;
        }

        return null;
    }

    /// <summary>A process that starts during a suspension starts frozen. Any other effect ends the suspension.</summary>
    private Refusal? CheckStart(UnitEntry entry, LeashInstant now)
    {
        if (Check(entry.Warrant, now) is { } refusal)
            return refusal;
        if (!Suspended || entry.IsInfrastructure || entry is { Kind: UnitKind.Process, CanSuspend: true })
            return null;
        Obstacle = entry;
        ExpireNow("the lease ran out while a resource was starting", now);
        return Check(entry.Warrant, now);
    }
}
