using Holdfast.Contracts.Disks;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>
/// The reservation that keeps everybody but the owner from writing to a disk. A disk of which nothing else is used is reserved wherever it can be; a part of one
/// only when the declaration says so, because its neighbours may be others'.
/// </summary>
internal sealed partial class DiskLock(ResourceContext context)
{
    private readonly ReservationKey _own = ReservationKey.Of(context.Role.Name.Value, context.Warrant.Epoch);

    private readonly bool _needsNone = DiskSource.Of(context.Resource) is { NeedsFencing: false };

    private bool _hasNone;
    private int? _initialPaths;

    // A resource's name cannot contain a dot, so this is no other resource's unit.
    private string Unit => $"{context.Unit}.reservation";

    private bool IsRequired => DiskResourceType.RequiresReservation(context.Resource);

    /// <summary>Gets whether the disk refuses what others write, as it said when it was last asked.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>Reserves the disk, and ends what a lost owner could still write. Returns whether it is reserved now.</summary>
    public async Task<bool> TakeAsync(string path, CancellationToken cancellationToken)
    {
        if (_needsNone) return false;
        var present = IsRequired || DiskReservation.IsWholeDisk(path) ? await DiskReservation.ReadAsync(path, cancellationToken) : null;
        if (present is null)
        {
            return !IsRequired ? false : throw ResourceFailure.Of("disk-not-reservable",
                $"{path} does not support persistent reservations on node {context.Node}, but the role has 'fence: reservation'.", "Check for PTPL_C with 'sg_persist --in --report-capabilities', or choose another fence setting.");
        }

        await context.Leash.ReleaseAsync(Unit, cancellationToken); // Of an agent that ended before it had mounted.
        try
        {
            await context.Leash.ReserveAsync(new ReserveRequest(Unit, context.Warrant, path), cancellationToken).AsEffectOf("disk-reserved", $"{path} could not be reserved");
            _initialPaths = (await DiskReservation.ReadAsync(path, cancellationToken))?.WorkingPaths;
            return IsHeld = true;
        }
        catch (HoldfastException error) when (!IsRequired && !DiskResourceType.TrustsReservation(context.Resource) && present.Holder is null)
        {
            // Something else keeps a lost owner from writing, and nobody else has the disk: it would refuse what this node writes.
            Log.NotReserved(context.Logger, path, error.Message);
            return false;
        }
    }

    /// <summary>Says what is wrong when the disk is somebody else's by now; null when it is not.</summary>
    public async Task<string?> CheckAsync(string path, CancellationToken cancellationToken)
    {
        if (_hasNone || _needsNone) return null;
        if (await DiskReservation.ReadAsync(path, cancellationToken) is not { } present)
        {
            _hasNone = !IsHeld; // Most disks: they need not be asked every second.
            return null;
        }

        if (present.Holder is { } holder && !present.Keys.Contains(_own)) return $"{path} was taken by another node (key {holder}) and rejects this node's writes";
        if (IsHeld && present.Holder is null) return $"{path} has lost its reservation";
        IsHeld = present.Holder == _own;
        // Registering under a mounted file system could readmit a node that was just fenced; a restart does it safely.
        _initialPaths ??= present.WorkingPaths;
        return IsHeld && present.WorkingPaths > _initialPaths && present.WorkingPaths > present.Keys.Count(key => key == _own)
            ? $"{path} has a new path that cannot write until a restart registers it"
            : null;
    }

    /// <summary>Lets others have the disk. Idempotent.</summary>
    public async Task GiveBackAsync(CancellationToken cancellationToken)
    {
        await context.Leash.ReleaseAsync(Unit, cancellationToken);
        IsHeld = false;
    }

    private static partial class Log // Event ids 3100-3199: resources.
    {
        [LoggerMessage(3135, LogLevel.Warning, "{Device} is used without a reservation: {Reason}")]
        public static partial void NotReserved(ILogger logger, string device, string reason);
    }
}
