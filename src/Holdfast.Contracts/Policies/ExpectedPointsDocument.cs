using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Jobs;
using Holdfast.Model.Presence;
using Holdfast.Model.Retention;

namespace Holdfast.Contracts.Policies;

/// <summary>A vault's <see cref="ExpectedPoints"/> in the cluster store. The agent reads it for jobs.</summary>
/// <param name="Vault">The vault's registered name, by which the list follows it to a new location.</param>
/// <param name="Data">The list, as <see cref="Encode"/> writes it.</param>
public sealed record ExpectedPointsDocument(int Version, string Vault, byte[] Data)
{
    public const int CurrentVersion = 1;
    public const string Prefix = "expected-points-";

    // With its claims, it must fit into a worker's assignment.
    private const int MaxBytes = 300_000;
    private const int MaxPoints = 25_000;

    public static string NameOf(string location) => $"{Prefix}{new JobVault(location, "").Digest():x8}";

    /// <summary>Writes compressed JSON. A list that is too long loses the oldest points of each host.</summary>
    public static byte[] Encode(ExpectedPoints list)
    {
        for (var count = Math.Min(MaxPoints, list.Points.Count); ; count = count * 3 / 4)
        {
            var series =
                from point in list.Limit(count).Points
                group point by (KeyOf(point.Traits), point.State, point.Since) into same
                select new StoredSeries(
                    same.First().Traits,
                    same.Key.State,
                    same.Key.Since,
                    [.. same.Select(point => point.Id)],
                    [.. same.Select(point => point.Time)]
                );
            StoredPoints stored = new(CurrentVersion, list.VaultId, [.. series], list.Logs, list.Claims);
            using var bytes = new MemoryStream();
            using (var compressor = new BrotliStream(bytes, CompressionLevel.Optimal, leaveOpen: true))
                JsonSerializer.Serialize(compressor, stored, ExpectedPointsJson.Default.StoredPoints);
            if (bytes.Length <= MaxBytes || count == 0)
                return bytes.ToArray();
        }
    }

    /// <summary>Returns null for none, and for one that this version cannot read. A new list then begins.</summary>
    public static ExpectedPoints? Decode(byte[]? data)
    {
        if (data is null || Read(data) is not { Version: CurrentVersion } stored)
            return null;
        var points =
            from series in stored.Series
            from one in series.Ids.Zip(series.Times)
            orderby one.Second
            select new ExpectedPoint(one.First, one.Second, series.Traits)
            {
                State = series.State,
                Since = series.Since,
            };
        return new(stored.VaultId, [.. points], stored.Logs, stored.Claims);
    }

    /// <summary>Returns the list of a stored document; null if there is none, or if it is unreadable.</summary>
    public static byte[]? DataOf(ReadOnlyMemory<byte> json)
    {
        try
        {
            return json.IsEmpty
                ? null
                : JsonSerializer.Deserialize(json.Span, ExpectedPointsJson.Default.ExpectedPointsDocument)?.Data;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static StoredPoints? Read(byte[] data)
    {
        try
        {
            using var json = new BrotliStream(new MemoryStream(data), CompressionMode.Decompress);
            return JsonSerializer.Deserialize(json, ExpectedPointsJson.Default.StoredPoints);
        }
        catch (Exception error) when (error is JsonException or InvalidDataException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string KeyOf(PointTraits traits) =>
        string.Join('\0', [traits.Host, .. traits.Paths, "", .. traits.Tags, "", .. traits.Facts]);
}

public sealed record StoredPoints(
    int Version,
    string VaultId,
    IReadOnlyList<StoredSeries> Series,
    IReadOnlyList<ExpectedLog> Logs,
    IReadOnlyList<RetentionClaim> Claims
);

/// <summary>The points that differ only in their ID and time.</summary>
public sealed record StoredSeries(
    PointTraits Traits,
    PresenceState State,
    DateTimeOffset? Since,
    IReadOnlyList<string> Ids,
    IReadOnlyList<DateTimeOffset> Times
);

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(ExpectedPointsDocument))]
[JsonSerializable(typeof(StoredPoints))]
public sealed partial class ExpectedPointsJson : JsonSerializerContext;
