using System.IO.Compression;
using System.Text.Json;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>Asks for the snapshots in which a vault differs from a catalog (ADR 140).</summary>
/// <param name="Known">What the catalog has, oldest first.</param>
/// <param name="After">The previous page's <see cref="CatalogPage.Next"/>.</param>
public sealed record CatalogQuery(IReadOnlyList<CatalogRange> Known, CatalogCursor? After = null);

/// <summary>A snapshot's place in the order by time and ID.</summary>
public sealed record CatalogCursor(DateTimeOffset Time, string Id);

/// <param name="Unchanged">The indexes of the ranges that the vault has exactly as the catalog does.</param>
/// <param name="Snapshots">The next snapshots outside those ranges. Compressed, so that agents only relay them.</param>
/// <param name="Next">Null on the last page.</param>
public sealed record CatalogPage(IReadOnlyList<int> Unchanged, byte[] Snapshots, CatalogCursor? Next)
{
    /// <summary>Gets the errors that the vault has on record. Only the first page has them.</summary>
    public VaultDamageInfo? Damage { get; init; }

    /// <summary>Gets when test restores failed, by snapshot ID. Only the first page has them.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? FailedTests { get; init; }

    public static byte[] Compress(SnapshotLine[] lines)
    {
        using var output = new MemoryStream();
        using (var gzip = new GZipStream(output, CompressionLevel.Optimal))
            JsonSerializer.Serialize(gzip, lines, ListingHelperJson.Default.SnapshotLineArray);
        return output.ToArray();
    }

    public SnapshotLine[] Decompress()
    {
        using var gzip = new GZipStream(new MemoryStream(Snapshots), CompressionMode.Decompress);
        return JsonSerializer.Deserialize(gzip, ListingHelperJson.Default.SnapshotLineArray)!;
    }
}
