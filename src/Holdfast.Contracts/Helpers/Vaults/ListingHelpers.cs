using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>Reads a vault or a machine, and changes nothing.</summary>
public static class ListingHelpers
{
    public static HelperCall<VaultTarget, Done> ProbeVault => new("probe-vault", ListingHelperJson.Default);

    public static HelperCall<VaultTarget, VaultUsage> MeasureVault => new("measure-vault", ListingHelperJson.Default);

    public static HelperCall<SnapshotsRequest, SnapshotLine[]> ListSnapshots =>
        new("list-snapshots", ListingHelperJson.Default);

    public static HelperCall<CatalogRequest, CatalogPage> ListCatalogPage =>
        new("list-catalog-page", ListingHelperJson.Default);

    public static HelperCall<DatabasesRequest, DatabaseBackupInfo[]> ListDatabases =>
        new("list-databases", ListingHelperJson.Default);

    public static HelperCall<VaultTarget, VaultKeyLine[]> ListKeys => new("list-keys", ListingHelperJson.Default);

    public static HelperCall<FilesRequest, NodeLine[]> ListFiles => new("list-files", ListingHelperJson.Default);

    public static HelperCall<FindFilesRequest, NodeLine[]> FindFiles => new("find-files", ListingHelperJson.Default);

    public static HelperCall<FileSearchRequest, FileSearchPage> SearchFiles =>
        new("search-files", ListingHelperJson.Default);

    public static HelperCall<CompareRequest, DifferenceLine[]> CompareSnapshots =>
        new("compare-snapshots", ListingHelperJson.Default);

    public static HelperCall<VaultTarget, StatisticsLine> CountSnapshots =>
        new("count-snapshots", ListingHelperJson.Default);

    public static HelperCall<LocalAgentRequest, VolumeInventory> ListVolumes =>
        new("list-volumes", ListingHelperJson.Default);

    public static HelperCall<ServerAddress, string[]> FindReplayRisks =>
        new("find-replay-risks", ListingHelperJson.Default);

    public static HelperCall<ServerAddress, string[]> FindLogObstacles =>
        new("find-log-obstacles", ListingHelperJson.Default);

    public static HelperCall<SourceQuery, SourceSize> MeasureSource => new("measure-source", ListingHelperJson.Default);
}

/// <param name="Snapshot">An ID, a prefix or <c>latest</c>; null for all, including those in the trash.</param>
public sealed record SnapshotsRequest(VaultTarget Vault, string? Snapshot, bool FindImage = false);

/// <param name="NewestWalOnly">Whether to omit all but the newest WAL snapshot of each database.</param>
public sealed record DatabasesRequest(VaultTarget Vault, bool NewestWalOnly);

public sealed record CatalogRequest(VaultTarget Vault, CatalogQuery Query);

/// <param name="Inside">Whether the path is one of the file systems inside an image.</param>
public sealed record FilesRequest(
    VaultTarget Vault,
    string Snapshot,
    string Path,
    bool Inside,
    InsideOptions? InsideOptions = null
);

public sealed record FindFilesRequest(VaultTarget Vault, string Pattern);

public sealed record FileSearchRequest(VaultTarget Vault, string Text, DateTimeOffset? Until);

public sealed record CompareRequest(VaultTarget Vault, string Before, string After);

/// <param name="RunDirectory">The directory of the agent's socket.</param>
public sealed record LocalAgentRequest(string RunDirectory);

/// <summary>A MariaDB or MySQL server.</summary>
/// <remarks>It names no program and no option file, because a preview runs without approval.</remarks>
public sealed record ServerAddress(string Name, string Engine, string Data, string? Socket, string? User)
{
    public string? Spool { get; init; }
}

/// <param name="FreeBytes">Null if the storage does not report it.</param>
public sealed record VaultUsage(long SizeBytes, long? FreeBytes, long? TotalBytes = null);

public sealed record StatisticsLine(
    int Snapshots,
    long RestoreFiles,
    long RestoreBytes,
    long Blobs,
    long RawBytes,
    long UncompressedBytes,
    double CompressionSaving
);

/// <summary>The two lists of <c>holdfast volumes --json</c>.</summary>
public sealed record VolumeInventory(JsonElement Local, JsonElement Shared);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(VaultTarget))]
[JsonSerializable(typeof(Done))]
[JsonSerializable(typeof(VaultUsage))]
[JsonSerializable(typeof(SnapshotsRequest))]
[JsonSerializable(typeof(SnapshotLine[]))]
[JsonSerializable(typeof(CatalogRequest))]
[JsonSerializable(typeof(CatalogPage))]
[JsonSerializable(typeof(DatabasesRequest))]
[JsonSerializable(typeof(DatabaseBackupInfo[]))]
[JsonSerializable(typeof(VaultKeyLine[]))]
[JsonSerializable(typeof(FilesRequest))]
[JsonSerializable(typeof(NodeLine[]))]
[JsonSerializable(typeof(FindFilesRequest))]
[JsonSerializable(typeof(FileSearchRequest))]
[JsonSerializable(typeof(FileSearchPage))]
[JsonSerializable(typeof(CompareRequest))]
[JsonSerializable(typeof(DifferenceLine[]))]
[JsonSerializable(typeof(StatisticsLine))]
[JsonSerializable(typeof(LocalAgentRequest))]
[JsonSerializable(typeof(VolumeInventory))]
[JsonSerializable(typeof(ServerAddress))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(SourceQuery))]
[JsonSerializable(typeof(SourceSize))]
public sealed partial class ListingHelperJson : JsonSerializerContext;
