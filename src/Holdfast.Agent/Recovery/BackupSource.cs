using System.Collections.Immutable;
using System.Security.Cryptography;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Formatting;
using Holdfast.Store;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Recovery;

/// <summary>A configuration backup that takes the place of this node's copy of the store in a recovery.</summary>
internal sealed class BackupSource
{
    private readonly NodeKeys _keys;
    private readonly NodeRecord _node;
    private readonly ClusterAuthority _authority;

    private BackupSource(
        StoreView records,
        byte[] clusterKey,
        NodeKeys keys,
        NodeRecord node,
        ClusterAuthority authority
    ) => (Records, ClusterKey, _keys, _node, _authority) = (records, clusterKey, keys, node, authority);

    public StoreView Records { get; }

    public ClusterView View => field ??= ViewBuilder.From(Records);

    public required RecoveryOrigin Origin { get; init; }

    /// <summary>Gets the certificates that the backup lists as revoked.</summary>
    public required string[] Revoked { get; init; }

    /// <summary>Gets the key of the new store, with which <see cref="Records"/> are sealed.</summary>
    public byte[] ClusterKey { get; }

    public string KeyHash => Convert.ToHexString(SHA256.HashData(ClusterKey));

    /// <summary>Gets the nodes to evict, by name, each with the token that its replacement joins with.</summary>
    public Dictionary<string, JoinToken> Replacements { get; private init; } = [];

    /// <summary>Checks that this node can run the cluster from the backup. It changes nothing.</summary>
    /// <param name="clusterKey">Null for this node's key.</param>
    /// <exception cref="HoldfastException">Codes <c>backup.*</c>, <c>recover.backup-unusable</c>.</exception>
    public static BackupSource Open(
        byte[] file,
        byte[]? clusterKey,
        IReadOnlyDictionary<string, string>? replacements,
        LocalNode local
    )
    {
        var backup = BackupFile.Read(file);
        if (local is not { Identity: { Store: StoreKind.Etcd, Client: false } identity, Keys: { } keys })
            throw Unusable($"node {local.Name} is not a member of a cluster on etcd", "Run the command on a member.");
        if (backup.Cluster.Id != identity.ClusterId)
            throw Unusable("it is of another cluster", "Use 'holdfast cluster restore' in a new cluster.");
        var records = new StoreView(
            backup.StoreId,
            backup.Revision,
            backup.Records.ToImmutableSortedDictionary(
                record => record.Key,
                record => new StoreRecord(record.Key, record.Value, 1),
                StringComparer.Ordinal
            )
        );
        var nodes = ViewBuilder.From(records).Nodes;
        var node = nodes.GetValueOrDefault(local.Name).Value ?? JoinedSince(local);
        if (node.Intent == NodeIntent.Evicted || node.Kind == NodeKind.Client || node.Address != identity.Address)
            throw Unusable($"it has no member {local.Name} at {identity.Address}", "Use another backup or node.");
        var others = nodes.Keys.Where(name => name != local.Name).Select(name => name.Value);
        if (replacements?.Keys.Except(others).FirstOrDefault() is { } unknown)
            throw Unusable($"it has no other node {unknown} to replace", "Correct the file of --replacements.");

        clusterKey ??= keys.LoadClusterKey();
        try
        {
            var secret = RegistryJson.Decode(
                backup.Records[RegistryKeys.AuthorityKey],
                RegistryJson.Default.SealedSecret
            );
            var authority = keys.OpenAuthority(clusterKey, secret);
            var revoked = backup.Records.TryGetValue(RegistryKeys.Revoked, out var list)
                ? RegistryJson.Decode(list, RegistryJson.Default.RevocationRecord).Serials
                : [];

            // A revoked node may hold the older key. The backup's is the newer one only if this node has missed its
            // rotation, which comes with a revocation: a machine that was restored from an older image, for example.
            var isNewer =
                backup.Records.ContainsKey(RegistryKeys.ClusterKey) && revoked.Except(keys.RevokedSerials()).Any();
            var key = isNewer ? clusterKey : keys.LoadClusterKey();
            return new(
                key.SequenceEqual(clusterKey) ? records : Resealed(records, clusterKey, key),
                key,
                keys,
                node,
                authority
            )
            {
                Origin = new(
                    $"the backup of {Phrases.Instant(backup.TakenAt)}",
                    backup.Cluster.Generation,
                    backup.StoreId,
                    backup.Revision
                ),
                Revoked = revoked,
                Replacements = replacements?.ToDictionary(pair => pair.Key, pair => JoinToken.Parse(pair.Value)) ?? [],
            };
        }
        catch (Exception error) when (error is CryptographicException or KeyNotFoundException)
        {
            throw Unusable(
                "its cluster key or certificate authority is not this node's",
                "If only the key was rotated, add --cluster-key."
            );
        }
    }

    /// <summary>
    /// Issues this node a new certificate, because the machine that it was restored from has the old one, and registers
    /// the tokens of the replacements.
    /// </summary>
    public Renewal Renew(DateTimeOffset now)
    {
        using var former = _keys.LoadCertificate();
        using var certificate = _authority.Sign(_keys.Request(_node.Name), _node.Name, _node.Address, now);
        var record = _node with
        {
            Voter = true,
            VoteOffer = null,
            VoteProblem = null,
            CertificateFingerprint = certificate.GetCertHashString(HashAlgorithmName.SHA256),
            CertificateSerial = certificate.SerialNumber,
            FormerFingerprint = null,
            FormerSerial = null,
            PublicKey = Convert.ToBase64String(_keys.PublicKey()),
        };
        Dictionary<string, ReadOnlyMemory<byte>> records = new()
        {
            [RegistryKeys.Node(_node.Name)] = RegistryJson.Encode(record, RegistryJson.Default.NodeRecord),
        };
        foreach (var token in Replacements.Values)
        {
            var issued = token.ToRecord(now + ReplacementToken.Lifetime);
            records[RegistryKeys.Tokens + token.Id] = RegistryJson.Encode(issued, RegistryJson.Default.TokenRecord);
        }

        return new(
            [.. records],
            [.. _node.Serials().Append(former.SerialNumber).Distinct()],
            certificate.ExportCertificatePem(),
            ClusterKey
        );
    }

    /// <summary>The agent adds an envelope for each member once the new store runs.</summary>
    private static StoreView Resealed(StoreView backup, byte[] old, byte[] key)
    {
        var json = RegistryJson.Default;
        var records = backup.Records.ToBuilder();
        foreach (
            var record in backup.Records.Values.Where(one =>
                one.Key.StartsWith(RegistryKeys.Secrets, StringComparison.Ordinal)
            )
        )
        {
            var name = record.Key[RegistryKeys.Secrets.Length..];
            var plain = NodeKeys.Open(old, RegistryJson.Decode(record.Value, json.SealedSecret), name);
            records[record.Key] = new(record.Key, NodeKeys.SealedRecord(key, plain, name), 1);
        }

        var number = records.TryGetValue(RegistryKeys.ClusterKey, out var before)
            ? RegistryJson.Decode(before.Value, json.ClusterKeyRecord).Number
            : 0;
        var rotated = new ClusterKeyRecord(
            number + 1,
            SHA256.HashData(key),
            ImmutableSortedDictionary<string, SealedEnvelope>.Empty
        );
        records[RegistryKeys.ClusterKey] = new(
            RegistryKeys.ClusterKey,
            RegistryJson.Encode(rotated, json.ClusterKeyRecord),
            1
        );
        return new(backup.StoreId, backup.Revision, records.ToImmutable());
    }

    private static NodeRecord JoinedSince(LocalNode local) =>
        new()
        {
            Name = local.Name,
            Kind = local.Feed.Current?.View.Nodes.GetValueOrDefault(local.Name).Value?.Kind ?? NodeKind.Member,
            Voter = true,
            Address = local.Identity.Address,
            ApiPort = local.Identity.ApiPort,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "",
        };

    private static HoldfastException Unusable(string cause, string hint) =>
        new(ErrorKind.Conflict, "recover.backup-unusable", $"The backup cannot be used: {cause}.", hint);

    /// <param name="Records">What changes in the new store.</param>
    /// <param name="FormerSerials">The certificates to revoke.</param>
    internal sealed record Renewal(
        IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Records,
        IReadOnlyList<string> FormerSerials,
        string Certificate,
        byte[] ClusterKey
    )
    {
        public void Install(NodeKeys keys)
        {
            keys.InstallClusterKey(ClusterKey);
            keys.InstallCertificate(Certificate);
        }
    }
}
