using Holdfast.Agent.Peers;

namespace Holdfast.Agent.Recovery;

/// <summary>The records that a recovery would use.</summary>
/// <param name="Name">Such as "the backup of 2027-01-04 21:53:09Z".</param>
internal sealed record RecoveryOrigin(string Name, int Generation, string? StoreId, long Revision)
{
    public override string ToString() => $"{Name} (revision {Revision})";
}

/// <summary>Refuses a recovery that the other nodes' answers show to be wrong. Pure.</summary>
internal static class RecoveryRules
{
    /// <param name="yieldsTo">The earliest phase of another recovery that stops this one.</param>
    /// <exception cref="HoldfastException">Codes <c>recover.elsewhere</c>, <c>recover.evicted</c>.</exception>
    public static void RequireFirst(
        PeerRecoveryState own,
        IReadOnlyList<PeerRecoveryState> peers,
        RecoveryPhase yieldsTo
    )
    {
        if (peers.FirstOrDefault(peer => peer.Phase >= yieldsTo || IsSuccessor(peer)) is { } first)
        {
            var state = IsSuccessor(first) ? "belongs to the recovered cluster" : "is already recovering the cluster";
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.elsewhere",
                $"Node {first.Node} {state}. A second recovery would create a second cluster.",
                $"Run 'holdfast cluster status' on {first.Node}, and recover only there if it is still needed."
            );
        }

        if (peers.FirstOrDefault(peer => peer.Revoked.Contains(own.Serial)) is { } knowing)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.evicted",
                $"Node {own.Node} was evicted or its certificate was revoked, according to node {knowing.Node}.",
                $"Recover on a member if that is needed. To recover here anyway, first stop Holdfast on {knowing.Node}."
            );

        // A restore into another cluster raises the generation of the same store. 0 means that it is not known.
        bool IsSuccessor(PeerRecoveryState peer) =>
            own.Generation > 0 && peer.Generation > own.Generation && peer.StoreId != own.StoreId;
    }

    /// <exception cref="HoldfastException">Codes <c>recover.cut-off</c>, <c>recover.newer-copy</c>.</exception>
    public static void RequireNewest(RecoveryOrigin origin, IReadOnlyList<PeerRecoveryState> copies)
    {
        if (copies.FirstOrDefault(peer => peer.Quorate) is { } quorate)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.cut-off",
                $"The voter at {quorate.Address} still has quorum; this node is partitioned from it.",
                $"Restore connectivity to {quorate.Address}. The cluster needs no recovery."
            );
        if (copies.Where(IsNewer).MaxBy(peer => (peer.Generation, peer.Revision)) is { } newest)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.newer-copy",
                $"Node {newest.Node} has a copy of the store at revision {newest.Revision}, newer than {origin}.",
                $"Run 'holdfast cluster recover' on {newest.Node}, without --from. "
                    + $"To discard its changes instead, stop Holdfast on {newest.Node} and try again."
            );

        // Revisions start again in each recovered store.
        bool IsNewer(PeerRecoveryState peer) =>
            peer.Revision is { } revision
            && (
                peer.StoreId == origin.StoreId || peer.Generation == origin.Generation
                    ? revision > origin.Revision
                    : peer.Generation > origin.Generation
            );
    }

    /// <summary>A rotation comes with a revocation, so the later revocation marks the later key.</summary>
    /// <param name="revoked">What this node and the backup know to be revoked.</param>
    /// <exception cref="HoldfastException">Code <c>recover.newer-key</c>.</exception>
    public static void RequireCurrentKey(
        string keyHash,
        IEnumerable<string> revoked,
        IReadOnlyList<PeerRecoveryState> peers
    )
    {
        if (peers.FirstOrDefault(peer => peer.KeyHash != keyHash && peer.Revoked.Except(revoked).Any()) is { } later)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.newer-key",
                $"Node {later.Node} has a newer cluster key than this node, which has missed a revocation.",
                $"Run the command on {later.Node}, with the backup's key as --cluster-key."
            );
    }
}
