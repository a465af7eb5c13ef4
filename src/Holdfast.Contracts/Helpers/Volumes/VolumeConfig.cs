using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Helpers.Volumes;

/// <summary>What a node's agent tells the server and the mount of one volume. Unknown fields are ignored.</summary>
/// <param name="Node">This node.</param>
/// <param name="CertificateFile">This node's certificate; null in a single-node cluster, which has none.</param>
/// <param name="Server">The attached node; null while there is none.</param>
/// <param name="Mounts">The only nodes that may use the volume.</param>
public sealed record VolumeConfig(
    int Version,
    string Node,
    string? CertificateFile,
    string? KeyFile,
    int Port,
    TimeSpan OwnerTimeout,
    VolumePeer? Server,
    IReadOnlyList<VolumePeer> Mounts
)
{
    public const int CurrentVersion = 1;

    /// <summary>How often <see cref="ServerHeartbeat"/> changes at most.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Gets a number that changes while the attached node renews its lease; null unless it reports a working server.
    /// </summary>
    public long? ServerHeartbeat { get; init; }

    /// <summary>Gets the cluster's record format; 0 if the agent is older than format 3.</summary>
    public int RecordFormat { get; init; }

    /// <summary>Gets the store revision up to which <see cref="Mounts"/> reflects the ends of leases.</summary>
    public long FenceRevision { get; init; }
}

/// <summary>One placement of a volume's server or mount.</summary>
/// <param name="Epoch">The placement's epoch. It changes whenever the node has lost its lease.</param>
/// <param name="Fingerprints">The certificates that the node may present.</param>
public sealed record VolumePeer(string Node, string Address, string Epoch, IReadOnlyList<string> Fingerprints);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(VolumeConfig))]
[JsonSerializable(typeof(MountReport))]
public sealed partial class VolumeConfigJson : JsonSerializerContext;
