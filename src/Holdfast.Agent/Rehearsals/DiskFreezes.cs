using Holdfast.Agent.Events;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Rehearsals;

/// <summary>
/// Holds the disks of a role still that this node owns, while another node rehearses it on them. The leash does it and thaws by itself; here is what the leash
/// cannot know: that the role shall move, and that a probe which waits for a frozen disk says nothing about the service.
/// </summary>
/// <remarks>Backups freeze the same disks. Only one of them all does so at a time, or one would thaw, and take for its own, the freeze of another.</remarks>
internal sealed class DiskFreezes(NodeName node, ClusterFeed feed, ILeash leash, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan BusyLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<RoleName, Held> _held = [];
    private readonly Dictionary<RoleName, long> _backupsUntil = []; // Under the lock of _held; the maximum while a backup has the role's disks.

    /// <summary>Freezes every disk of a role; answers when all of them are of one moment.</summary>
    /// <exception cref="HoldfastException">Codes <c>rehearsal.not-owner</c>, <c>rehearsal.no-freeze</c>.</exception>
    public async Task FreezeAsync(RoleName name, PeerFreezeRequest request, CancellationToken cancellationToken)
    {
        if (feed.Current?.View is not { } view || OnlineHere(view, name, request.Epoch) is not { } placement)
            throw new HoldfastException(ErrorKind.Conflict, "rehearsal.not-owner", $"{name} is not online on {node} at epoch {request.Epoch}, so its disks cannot be frozen there.", $"See 'holdfast role explain {name}', and try again.");
        var warrant = new Warrant(name.Value, placement.OwnerIncarnation, placement.Epoch.ToLeash());
        string[] units = [.. view.Roles[name].Value.Resources.Where(resource => resource is { Type: "disk", Desired: DesiredState.Online }).Select(resource => $"{name}/{resource.Name}")];
        var held = new Held(name, units, time);
        lock (_held)
        {
            if (_held.TryGetValue(name, out var earlier) && earlier.Until > time.GetTimestamp())
                throw new HoldfastException(ErrorKind.Conflict, "rehearsal.busy", $"The disks of {name} are already frozen for another rehearsal.", "Retry later.");
            if (_backupsUntil.GetValueOrDefault(name) == long.MaxValue) throw new HoldfastException(ErrorKind.Conflict, "rehearsal.busy", $"The disks of {name} are frozen for a backup.", "Retry in a few seconds.");
            _held[name] = held;
        }

        try
        {
            foreach (var unit in units) await leash.FreezeAsync(new FreezeRequest(unit, warrant, TimeSpan.FromMilliseconds(request.LimitMs)), cancellationToken).AsEffectOf("rehearsal-no-freeze", "A disk could not be frozen");
            await KeepAsync(name, cancellationToken); // The first may have ended while the last was frozen.
        }
        catch
        {
            await EndAsync(held, null);
            throw;
        }

        _ = ThawWhenLeftAsync(name, request.Epoch, held);
    }

    /// <summary>Reserves the disks of a role for a backup's freeze, after any other freeze of them.</summary>
    /// <exception cref="HoldfastException">Code <c>freeze.failed</c>.</exception>
    public async Task<BackupFreeze> BeginBackupAsync(RoleName name, CancellationToken cancellationToken)
    {
        for (var begun = time.GetTimestamp(); ; await Task.Delay(BusyPause, time, cancellationToken))
        {
            if (feed.Current?.View is not { } view || !view.Roles.TryGetValue(name, out var role) || !view.Placements.TryGetValue(name, out var placed)
                || placed.Value is not { Phase: PlacementPhase.Assigned } placement || placement.Owner != node)
                throw new HoldfastException(ErrorKind.Conflict, "freeze.failed", $"{name} is not running on {node}.");
            var freeze = new BackupFreeze(leash, new(name.Value, placement.OwnerIncarnation, placement.Epoch.ToLeash()), BackupFreeze.UnitsOf(role.Value), Release, time);
            if (TryReserve(name)) return freeze;
            if (time.GetElapsedTime(begun) > BusyLimit) throw new HoldfastException(ErrorKind.Conflict, "freeze.failed", $"a rehearsal or another backup keeps the disks of {name} frozen.");
        }

        void Release()
        {
            lock (_held) _backupsUntil[name] = time.GetTimestamp();
        }
    }

    /// <summary>Puts the thaw off once more.</summary>
    /// <exception cref="HoldfastException">Code <c>rehearsal.thawed</c>.</exception>
    public async Task KeepAsync(RoleName name, CancellationToken cancellationToken)
    {
        if (Find(name) is not { Ended: null } held) throw Thawed("no freeze is active");
        try
        {
            foreach (var unit in held.Units) await leash.KeepFrozenAsync(unit, cancellationToken);
            held.Keep();
        }
        catch (LeashRefusedException refused)
        {
            throw Thawed(refused.Message.TrimEnd('.'));
        }

        HoldfastException Thawed(string why) => new(ErrorKind.Conflict, "rehearsal.thawed", $"The disks of {name} are no longer frozen: {why}.");
    }

    /// <summary>Lets writers go on, and tells whether they had waited without a break.</summary>
    public async Task<PeerThawAnswer> ThawAsync(RoleName name) =>
        Find(name) is { } held ? await EndAsync(held, null) : new PeerThawAnswer(false, 0, "its agent restarted, or a backup froze the disks after it had ended");

    /// <param name="because">Why this node ends it; null when who rehearses has asked.</param>
    private async Task<PeerThawAnswer> EndAsync(Held held, string? because)
    {
        if (held.Ended is null) held.Because ??= because; // Before the thaw: who rehearses may ask at the same moment, and must not hear that nothing was written.
        var (whole, took, why) = (true, TimeSpan.Zero, "");
        foreach (var unit in held.Units)
        {
            try
            {
                var ended = await leash.ThawAsync(unit, CancellationToken.None);
                if (ended.Took > took) took = ended.Took;
                if (!ended.Held) (whole, why) = (false, ended.Reason);
            }
            catch (LeashRefusedException refused)
            {
                (whole, why) = (false, refused.Message.TrimEnd('.'));
            }
        }

        if (held.Ended is null) journal.Add("role.thawed", $"The disks of {held.Role} were frozen for a rehearsal. Writes waited for up to {took.TotalMilliseconds:0} ms.", held.Role.Value);
        held.Ended ??= time.GetTimestamp();
        return new PeerThawAnswer(whole && held.Because is null, took.TotalMilliseconds, held.Because ?? why);
    }

    /// <summary>Whether a disk of the role was held still at some time since then: a probe that failed meanwhile may only have waited for it.</summary>
    public bool WasHeldSince(RoleName name, long since)
    {
        lock (_held) return (_held.TryGetValue(name, out var held) && held.Until >= since) || (_backupsUntil.TryGetValue(name, out var until) && until >= since);
    }

    private bool TryReserve(RoleName name)
    {
        lock (_held)
        {
            var rehearsal = _held.GetValueOrDefault(name);
            if (_backupsUntil.GetValueOrDefault(name) == long.MaxValue || rehearsal?.Until > time.GetTimestamp()) return false;

            // A late thaw of a rehearsal that is over must not reach the leash.
            rehearsal?.Ended ??= rehearsal.Until;
            _held.Remove(name);
            _backupsUntil[name] = long.MaxValue;
            return true;
        }
    }

    private Held? Find(RoleName name)
    {
        lock (_held) return _held.GetValueOrDefault(name);
    }

    /// <summary>The role's placement, when the role is online here at that epoch and shall stay so.</summary>
    private Placement? OnlineHere(ClusterView view, RoleName name, string epoch) =>
        view.Roles.ContainsKey(name) && view.Placements.TryGetValue(name, out var placed) && placed.Value is { Phase: PlacementPhase.Assigned } placement
        && placement.Owner == node && placement.Epoch.ToString() == epoch
        && view.Statuses.TryGetValue(name, out var status) && status.Value.State == OnlineState.Online && status.Value.Epoch == placement.Epoch ? placement : null;

    /// <summary>A role that shall go elsewhere, or has to be restarted, does not wait for a rehearsal.</summary>
    private async Task ThawWhenLeftAsync(RoleName name, string epoch, Held held)
    {
        using var over = new CancellationTokenSource(FreezeRequest.Longest, time); // By then the leash has thawed.
        try
        {
            while (held.Ended is null)
            {
                var state = feed.Current;
                if (state is null || OnlineHere(state.View, name, epoch) is null) break;
                await feed.WaitForChangeAsync(state, over.Token);
            }
        }
        catch (OperationCanceledException)
        {
        }

        if (held.Ended is null) await EndAsync(held, "the role began to move or restart");
    }

    /// <summary>One time that the disks of a role are held still.</summary>
    private sealed class Held(RoleName role, string[] units, TimeProvider time)
    {
        private long _kept = time.GetTimestamp();

        public RoleName Role { get; } = role;

        public string[] Units { get; } = units;

        public long? Ended { get; set; }

        /// <summary>Gets or sets why this node ended it before who rehearses had asked for that.</summary>
        public string? Because { get; set; }

        /// <summary>Gets until when it may last: without being kept the leash ends it, whether or not anybody asks here.</summary>
        public long Until => Ended ?? _kept + (FreezeRequest.KeptForSeconds * time.TimestampFrequency);

        public void Keep() => _kept = time.GetTimestamp();
    }
}
