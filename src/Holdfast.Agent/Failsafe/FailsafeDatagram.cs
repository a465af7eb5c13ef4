using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;

namespace Holdfast.Agent.Failsafe;

/// <summary>A request or its answer on the wire: an HMAC-SHA256 followed by the JSON that it covers.</summary>
/// <param name="Id">Random for each request and repeated in the answer, so that an old answer grants nothing.</param>
/// <param name="From">The sending node.</param>
/// <param name="To">The receiving node.</param>
/// <param name="Request">The request; null in an answer.</param>
/// <param name="Answer">The answer.</param>
internal sealed record FailsafeDatagram(Guid Id, string From, string To, FailsafeRequest? Request, PromiseAnswer Answer)
{
    /// <summary>Gets the sender's system time in an answer; null in a request and from an older build.</summary>
    public DateTimeOffset? SystemTime { get; init; }

    /// <summary>Derives the signing key, so that the cluster key itself serves one purpose only.</summary>
    public static byte[] DeriveKey(byte[] clusterKey) =>
        HKDF.Expand(
            HashAlgorithmName.SHA256,
            clusterKey,
            HMACSHA256.HashSizeInBytes,
            "holdfast failsafe 1"u8.ToArray()
        );

    /// <summary>Returns null for anything that is not a datagram signed with this key.</summary>
    public static FailsafeDatagram? Decode(ReadOnlySpan<byte> bytes, byte[] key)
    {
        if (bytes.Length <= HMACSHA256.HashSizeInBytes)
            return null;
        var body = bytes[HMACSHA256.HashSizeInBytes..];
        if (
            !CryptographicOperations.FixedTimeEquals(
                bytes[..HMACSHA256.HashSizeInBytes],
                HMACSHA256.HashData(key, body)
            )
        )
            return null;
        try
        {
            return JsonSerializer.Deserialize(body, FailsafeJson.Default.FailsafeDatagram);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Encode(byte[] key)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(this, FailsafeJson.Default.FailsafeDatagram);
        return [.. HMACSHA256.HashData(key, body), .. body];
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(FailsafeDatagram))]
internal sealed partial class FailsafeJson : JsonSerializerContext;
