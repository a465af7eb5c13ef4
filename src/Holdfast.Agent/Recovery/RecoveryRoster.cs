using Holdfast.Agent.Peers;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Agent.Recovery;

/// <summary>What a recovery makes of the other nodes. The survivors may know more than its records. Pure.</summary>
internal sealed class RecoveryRoster
{
    /// <param name="source">The records that the new store is filled from.</param>
    /// <param name="known">The view that this node last had, if it has not restarted since.</param>
    /// <param name="evicts">Selects nodes to evict besides the voters of the records.</param>
    public RecoveryRoster(
        ClusterView source,
        ClusterView? known,
        PeerRecoveryState own,
        IReadOnlyList<PeerRecoveryState> peers,
        Func<NodeRecord, bool> evicts
    )
    {
        var self = source.Nodes.Values.Select(node => node.Value).Where(node => node.Name.Value == own.Node);
        var revoked = own
            .Revoked.Union(peers.SelectMany(peer => peer.Revoked))
            .Except([own.Serial, .. self.SelectMany(node => node.Serials())])
            .ToHashSet();
        var others = OthersIn(source);
        Removed = [.. others.Where(node => revoked.Contains(node.CertificateSerial))];
        Lost = [.. others.Except(Removed).Where(node => node.Voter || evicts(node))];
        Kept = [.. others.Except(Removed).Except(Lost)];

        var later = OthersIn(known)
            .Select(node => (Name: node.Name.Value, node.Address, Serial: node.CertificateSerial))
            .Concat(peers.Select(peer => (Name: peer.Node, peer.Address, peer.Serial)))
            .Where(node => !revoked.Contains(node.Serial) && !others.Exists(other => other.Name.Value == node.Name))
            .ToList();
        var nameless = own
            .Addresses.Except(source.Nodes.Values.Select(node => node.Value.Address))
            .Except([own.Address, .. later.Select(node => node.Address)]);
        Unknown = [.. later.Select(node => node.Name).Distinct(), .. nameless];
        Serials =
        [
            .. revoked
                .Union(Removed.Concat(Lost).SelectMany(node => node.Serials()))
                .Union(later.Select(node => node.Serial).Where(serial => serial.Length > 0)),
        ];

        List<NodeRecord> OthersIn(ClusterView? view) =>
            [
                .. from node in view?.Nodes.Values ?? []
                where node.Value.Intent != NodeIntent.Evicted && node.Value.Name.Value != own.Node
                select node.Value,
            ];
    }

    /// <summary>Gets the voters and replaced nodes, which the recovery evicts.</summary>
    public IReadOnlyList<NodeRecord> Lost { get; }

    /// <summary>Gets the nodes whose certificates were revoked after the records were saved. They stay out.</summary>
    public IReadOnlyList<NodeRecord> Removed { get; }

    public IReadOnlyList<NodeRecord> Kept { get; }

    /// <summary>Gets the names or addresses of the nodes that joined after the records were saved.</summary>
    public IReadOnlyList<string> Unknown { get; }

    /// <summary>Gets the certificates that the new store revokes.</summary>
    public IReadOnlyList<string> Serials { get; }

    /// <summary>Such as "a, b and c".</summary>
    public static string Names(IEnumerable<NodeRecord> nodes) =>
        nodes.Select(node => node.Name.Value).ToArray() switch
        {
            [] => "no other node",
            [var only] => only,
            [.. var first, var last] => $"{string.Join(", ", first)} and {last}",
        };

    /// <summary>The sentences that the dry run and the result share.</summary>
    public IEnumerable<string> Notes(bool fromBackup)
    {
        var origin = fromBackup ? "the backup" : "this copy";
        if (Removed.Count > 0)
            yield return $"Evicted or revoked after {origin} was saved, and not readmitted: {Names(Removed)}.";
        if (Unknown.Count > 0)
            yield return $"Joined after {origin} was saved, and must join again: {string.Join(", ", Unknown)}.";
        if (fromBackup && Kept.Count > 0)
            yield return $"Admitted by the backup: {Names(Kept)}. "
                + "If you have evicted or revoked any of these since, keep it off and repeat that after the recovery.";
    }
}
