using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>How an endpoint differs from the one that its peer remembers.</summary>
internal enum RootChange
{
    None,
    OtherIndex,

    /// <summary>Another index, on a file system that is mounted elsewhere.</summary>
    OtherMount,
}

/// <summary>Loads and saves a link's <see cref="Cursor"/> at both of its endpoints.</summary>
internal sealed class CursorStore
{
    public const string OnlyPeer = "peer";

    // Leaves room for the fixed fields and a mount point.
    private const int MaxPendingBytes = ISyncEndpoint.MaxCursorLength - (64 << 10);

    private readonly SessionContext _context;
    private readonly Pair<Connection> _ends;
    private readonly Pair<Cursor?> _loaded;
    private readonly ulong _settings;
    private long _generation;
    private bool _isStored;
    private bool _skipsRejected;

    private CursorStore(SessionContext context, Pair<Connection> ends, Pair<Cursor?> loaded)
    {
        (_context, _ends, _loaded) = (context, ends, loaded);
        var rule = context.Options.Rule;
        foreach (var side in Sides.Both)
        {
            var (replica, filter) = ends[side].Info;
            _settings ^= Digest.Of($"{rule} {(rule == SyncRule.MultiWay ? null : side)} {replica} {filter}");
            _generation = Math.Max(_generation, loaded[side]?.Generation ?? 0);
        }

        if (context.Options.Transfer is { } transfer)
            _settings ^= Digest.Of(transfer.Id);
        if (Matching(Side.Left) is { } stored)
            Losses = new(stored.OwnLosses, stored.PeerLosses);
        if (
            Matching(Side.Left) is { } left
            && left.Settings == _settings
            && left.Access == Access
            && Matching(Side.Right) is not null
            && RolledBack is null
        )
            (Position, Pending, _isStored) = (new(left.OwnSequence, left.PeerSequence), left.Pending, true);
        if (Matching(Side.Left) is { SkipsRejected: true })
        {
            // By the next full comparison, the rejected changes may be too few for any limit.
            _skipsRejected = _isStored;
            Losses = _isStored ? Losses : Losses.With(Side.Right, Reconciling.Losses.OverLimit);
        }
    }

    /// <summary>Gets the stored sequence numbers; zero if everything has to be compared.</summary>
    public Pair<long> Position { get; private set; }

    public IReadOnlyList<SyncPath> Pending { get; private set; } = [];

    /// <summary>Gets the stored <see cref="BrakeCheck.Carried"/>. It also counts under other settings.</summary>
    public Pair<Losses> Losses { get; private set; }

    /// <summary>Gets whether neither index remembers the other.</summary>
    public bool AreStrangers => Matching(Side.Left) is null && Matching(Side.Right) is null;

    /// <summary>Gets the rules of the last run; null for strangers.</summary>
    public AccessRules? FormerAccess => (Matching(Side.Left) ?? Matching(Side.Right))?.Access;

    /// <summary>Gets the rules of this link. An endpoint of an older build lowers them.</summary>
    public AccessRules Access =>
        _ends.Left.Description.Revision < 2 || _ends.Right.Description.Revision < 2
            ? AccessRules.Unchecked
            : _context.Options.Access;

    public Pair<RootChange> Roots => new(ChangeOf(Side.Left), ChangeOf(Side.Right));

    /// <summary>Gets the side whose index is older than its peer has seen it, as after restoring a snapshot.</summary>
    public Side? RolledBack =>
        WasRolledBack(Side.Left) ? Side.Left
        : WasRolledBack(Side.Right) ? Side.Right
        : null;

    public static async Task<CursorStore> LoadAsync(
        SessionContext context,
        Pair<Connection> ends,
        CancellationToken cancellationToken
    )
    {
        var stored = await Task.WhenAll(Sides.Both.Select(side => ReadAsync(ends[side], ends[side.Other()])));
        return new(context, ends, new(stored[0], stored[1]));

        async Task<Cursor?> ReadAsync(Connection own, Connection peer) =>
            Cursor.Decode(await own.Endpoint.ReadCursorAsync(KeyOf(context, peer), cancellationToken))
            ?? (
                FormerKeyOf(context, own, peer) is { } key
                    ? Cursor.Decode(await own.Endpoint.ReadCursorAsync(key, cancellationToken))
                    : null
            );
    }

    /// <summary>Whether a side has synced with the other one's index before, as a disk that is rotated has.</summary>
    public bool KnowsPeer(Side side) => _loaded[side]?.Peer == _ends[side.Other()].Info.Replica;

    /// <summary>Whether a side has another path or disk than the other one remembers.</summary>
    public bool HasMoved(Side side) =>
        _loaded[side.Other()] is { PeerPlace: not 0 and var place } && place != PlaceOf(_ends[side]);

    public async Task SaveAsync(
        Pair<long> position,
        IReadOnlyList<SyncPath> pending,
        Pair<Losses> losses,
        CancellationToken cancellationToken
    )
    {
        // With too many pending paths to list, the old position stands for them.
        if (pending.Sum(path => 2L + path.Bytes.Length) > MaxPendingBytes)
            (position, pending) = (Position, Pending);
        var skipsRejected = _skipsRejected || _context.Holds.SkipsRejected;
        if (
            _isStored
            && (position, losses, skipsRejected) == (Position, Losses, _skipsRejected)
            && pending.ToHashSet().SetEquals(Pending)
        )
            return;

        // Each write claims only what the other side already has, so a crash in between never looks like a rollback.
        var generation = ++_generation;
        await WriteAsync(Side.Left, 0);
        await WriteAsync(Side.Right, generation);
        await WriteAsync(Side.Left, generation);
        (Position, Pending, Losses, _skipsRejected, _isStored) = (position, pending, losses, skipsRejected, true);

        Task WriteAsync(Side side, long peerGeneration)
        {
            var (own, peer) = (_ends[side], _ends[side.Other()]);
            var cursor = new Cursor(
                own.Info.Replica,
                peer.Info.Replica,
                peer.Description.MountPoint,
                _settings,
                generation,
                peerGeneration,
                position[side],
                position[side.Other()],
                pending
            )
            {
                OwnLosses = losses[side],
                PeerLosses = losses[side.Other()],
                PeerPlace = PlaceOf(peer),
                SkipsRejected = skipsRejected,
                Access = Access,
            };
            return own.Endpoint.WriteCursorAsync(KeyOf(_context, peer), cursor.Encode(), cancellationToken);
        }
    }

    // The only peer needs no name, which differs with the machine that a command is run from.
    private static string KeyOf(SessionContext context, Connection peer) =>
        peer.Slot.Membership is { } membership ? $"member:{membership}"
        : context.Options.Endpoints.Count == 2 ? OnlyPeer
        : $"peer:{peer.Name}";

    // Without a membership, the key changes when a third endpoint joins or leaves.
    private static string? FormerKeyOf(SessionContext context, Connection own, Connection peer) =>
        (own.Slot.Membership ?? peer.Slot.Membership) is not null ? null
        : context.Options.Endpoints.Count == 2 ? $"peer:{peer.Name}"
        : context.Options.Endpoints.Count(endpoint => endpoint.Membership is null) == 2 ? OnlyPeer
        : null;

    private static ulong PlaceOf(Connection end) => Digest.Of($"{end.Description.DiskId} {end.Description.Root}");

    private Cursor? Matching(Side side) =>
        _loaded[side] is { } cursor
        && (cursor.Own, cursor.Peer) == (_ends[side].Info.Replica, _ends[side.Other()].Info.Replica)
            ? cursor
            : null;

    private bool WasRolledBack(Side side) =>
        Matching(side.Other()) is { } witness
        && (witness.PeerGeneration > Matching(side)?.Generation || witness.PeerSequence > _ends[side].State.Sequence);

    private RootChange ChangeOf(Side side) =>
        _loaded[side.Other()] is not { } witness || witness.Peer == _ends[side].Info.Replica ? RootChange.None
        : witness.PeerMountPoint == _ends[side].Description.MountPoint ? RootChange.OtherIndex
        : RootChange.OtherMount;
}
