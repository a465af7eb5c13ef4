using System.Text.Json.Serialization;

namespace Holdfast.Agent.Peers;

/// <summary>How far a recovery on a node has come.</summary>
internal enum RecoveryPhase
{
    None,

    /// <summary>It is asking whether another node recovers.</summary>
    Asking,

    /// <summary>It has found none.</summary>
    Running,
}

/// <summary>
/// GET /v1/peer/recovery: what a node knows that a recovery elsewhere must respect. Any certificate of the cluster's
/// authority may ask, because a node that started without quorum has no records to check it against.
/// </summary>
/// <param name="Serial">That of its certificate.</param>
/// <param name="Addresses">Those of the other nodes, as it last knew them.</param>
/// <param name="Revoked">The certificates that it knows to be revoked.</param>
/// <param name="Revision">That of its copy, with <c>?copy=true</c>; null if it has no intact one.</param>
internal sealed record PeerRecoveryState(
    string ClusterId,
    string Node,
    string Address,
    string Serial,
    int Generation,
    string? StoreId,
    bool Quorate,
    bool HasCopy,
    RecoveryPhase Phase,
    string KeyHash,
    string[] Addresses,
    string[] Revoked,
    long? Revision = null
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(PeerRecoveryState))]
internal sealed partial class PeerRecoveryJson : JsonSerializerContext;
