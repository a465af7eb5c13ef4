using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Json;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Trust;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Store.Registry;

/// <summary>How the records look in the store: JSON, camelCase, names and epochs as texts.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(NodeNameConverter), typeof(RoleNameConverter), typeof(ResourceNameConverter), typeof(EpochConverter), typeof(PropertyValueConverter)])]
[JsonSerializable(typeof(NodeRecord))]
[JsonSerializable(typeof(LeaseRecord))]
[JsonSerializable(typeof(RoleSpec))]
[JsonSerializable(typeof(Placement))]
[JsonSerializable(typeof(RoleStatus))]
[JsonSerializable(typeof(NodeHealth))]
[JsonSerializable(typeof(ClusterSettings))]
[JsonSerializable(typeof(PlannerMark))]
[JsonSerializable(typeof(SealedSecret))]
[JsonSerializable(typeof(TokenRecord))]
[JsonSerializable(typeof(RevocationRecord))]
[JsonSerializable(typeof(AccessRecord))]
[JsonSerializable(typeof(ClusterKeyRecord))]
[JsonSerializable(typeof(RecoveryKeyRecord))]
[JsonSerializable(typeof(AuthorityRecord))]
[JsonSerializable(typeof(NodeTrust))]
[JsonSerializable(typeof(AuditRecord))]
[JsonSerializable(typeof(NodeBuild))]
[JsonSerializable(typeof(JobLedger))]
[JsonSerializable(typeof(JobCheckpoint))]
[JsonSerializable(typeof(RunTrace))]
[JsonSerializable(typeof(CapRecord))]
[JsonSerializable(typeof(SchedulerStop))]
[JsonSerializable(typeof(NamedCalendar))]
[JsonSerializable(typeof(SyncSpec))]
[JsonSerializable(typeof(SessionRecord))]
[JsonSerializable(typeof(EndpointRecord))]
[JsonSerializable(typeof(TrialRecord))]
[JsonSerializable(typeof(ReplicationRecord))]
[JsonSerializable(typeof(DeletedDatabase))]
[JsonSerializable(typeof(MemberReport))]
[JsonSerializable(typeof(RewindRecord))]
[JsonSerializable(typeof(NodeReachability))]
[JsonSerializable(typeof(NodeServices))]
[JsonSerializable(typeof(DeviceClaim))]
[JsonSerializable(typeof(DataRecord))]
[JsonSerializable(typeof(DiskRecord))]
public sealed partial class RegistryJson : JsonSerializerContext
{
    [ThreadStatic]
    private static ReadRecords? _read;

    /// <summary>Lets this thread remember what it has read: for a simulation, in which every node of a cluster reads what one of them wrote.</summary>
    public static void Remember() => _read ??= new();

    /// <summary>Writes a record.</summary>
    public static ReadOnlyMemory<byte> Encode<T>(T record, JsonTypeInfo<T> type) => JsonSerializer.SerializeToUtf8Bytes(record, RecordContracts.Of(type));

    /// <summary>Reads a record.</summary>
    /// <exception cref="JsonException">The bytes are not such a record.</exception>
    public static T Decode<T>(ReadOnlyMemory<byte> bytes, JsonTypeInfo<T> type)
    {
        if (_read?.Find(bytes) is T known) return known;
        try
        {
            var record = JsonSerializer.Deserialize(bytes.Span, RecordContracts.Of(type)) ?? throw new JsonException($"A {typeof(T).Name} must not be null.");
            _read?.Add(bytes, record);
            return record;
        }
        catch (Exception refused) when (refused is not JsonException)
        {
            // Names, epochs and bounds refuse what they are not, each in its own way.
            throw new JsonException(refused.Message, refused);
        }
    }
}

/// <summary>Who committed the last plan; its revision is what matters.</summary>
public sealed record PlannerMark(NodeName By, string Nonce)
{
    /// <summary>The write that advances the planner's key.</summary>
    public static StoreWrite Write(NodeName by) => new(RegistryKeys.Planner, RegistryJson.Encode(new PlannerMark(by, Guid.NewGuid().ToString("N")), RegistryJson.Default.PlannerMark));
}

/// <summary>A secret under <c>secrets/</c>, sealed with the cluster key (AES-256-GCM).</summary>
public sealed record SealedSecret(byte[] Nonce, byte[] CipherText, byte[] Tag);

/// <summary>A join token under <c>tokens/</c>: never the secret itself.</summary>
/// <param name="SecretHash">SHA-256 of the secret.</param>
/// <param name="Expires">Wall clock of the issuing node.</param>
/// <param name="UsedBy">The node that joined with it, once.</param>
/// <param name="UsedByKey">SHA-256 of that node's public key, so that only the same node may repeat an interrupted join.</param>
/// <param name="Authority">The fingerprint of the CA that it names; null if an earlier release wrote it.</param>
public sealed record TokenRecord(
    byte[] SecretHash,
    DateTimeOffset Expires,
    string? UsedBy = null,
    byte[]? UsedByKey = null,
    string? Authority = null
);

/// <summary>Certificates that the cluster's authority has taken back.</summary>
/// <param name="Serials">Their serial numbers, in hexadecimal.</param>
/// <param name="List">The authority's revocation list of them, PEM.</param>
public sealed record RevocationRecord(string[] Serials, string List);
