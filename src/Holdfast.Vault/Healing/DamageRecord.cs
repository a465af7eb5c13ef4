using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Indexes;

namespace Holdfast.Vault.Healing;

/// <summary>An index file that records damage (README.md). Pure.</summary>
/// <param name="Replaces">The records that no longer count.</param>
internal sealed record DamageRecord(int Version, IReadOnlyList<string> Replaces, VaultDamage Damage)
{
    public const int CurrentVersion = 1;

    // A prime, so that a file that was cut at a block boundary does not look like a record.
    private const int LengthUnit = 16381;

    private static ReadOnlySpan<byte> Start => """{"holdfast_damage":"""u8;

    /// <summary>Whether an index file of this length may be a record.</summary>
    public static bool HasLength(long bytes) => bytes > 0 && bytes % LengthUnit == 0;

    public static bool Is(ReadOnlySpan<byte> json) => json.StartsWith(Start);

    /// <summary>Returns null for any other index file, and for a record of an unknown version.</summary>
    public static DamageRecord? TryRead(ReadOnlySpan<byte> json)
    {
        if (!Is(json))
            return null;
        try
        {
            var reader = new Utf8JsonReader(json[Start.Length..]);
            var record = JsonSerializer.Deserialize(ref reader, DamageJson.Default.DamageRecord);
            return record is { Version: CurrentVersion, Replaces: not null, Damage: not null } ? record : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static bool AreEqual(VaultDamage first, VaultDamage second) =>
        JsonSerializer.Serialize(first, DamageJson.Default.VaultDamage)
        == JsonSerializer.Serialize(second, DamageJson.Default.VaultDamage);

    public byte[] Write()
    {
        // With one more entry the pack's length is wrong, so that no other program's prune relies on it.
        var guards = VaultDamage
            .IdsOf(Damage.DamagedPacks)
            .Select(pack => (PackedBlob[])[new(BlobKind.Data, pack, pack, 1 << 30, 2 * Sealer.Overhead, 0)]);
        var record = JsonSerializer.SerializeToUtf8Bytes(this, DamageJson.Default.DamageRecord);
        byte[] json = [.. Start, .. record, (byte)',', .. IndexJson.Write([.. guards], []).Span[1..]];
        return [.. json, .. Enumerable.Repeat((byte)' ', LengthUnit - ((json.Length + Sealer.Overhead) % LengthUnit))];
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(DamageRecord))]
internal sealed partial class DamageJson : JsonSerializerContext;
