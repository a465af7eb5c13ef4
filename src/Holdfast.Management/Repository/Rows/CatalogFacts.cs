using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.History;

namespace Holdfast.Management.Repository.Rows;

/// <summary>The column <c>facts</c> of the catalog. A snapshot's ID determines them, so they never become stale.</summary>
public sealed record CatalogFacts
{
    /// <summary>Raise it when a fact is added, so that the snapshots in the catalog are listed again.</summary>
    public const int CurrentRevision = 1;

    private const int CurrentVersion = 1;

    /// <summary>Gets how the JSON of facts begins that need no further listing.</summary>
    public static string CurrentJsonPrefix => $$"""{"Version":{{CurrentVersion}},"Revision":{{CurrentRevision}},""";

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets which facts the listing reported; 0 if it was made by an earlier release.</summary>
    public int Revision { get; init; }

    public string Consistency { get; init; } = SnapshotRow.UnknownConsistency;

    public string? Cluster { get; init; }

    public string? RecoveryKey { get; init; }

    public bool SafetyCopy { get; init; }

    public bool Repaired { get; init; }

    public bool Incomplete { get; init; }

    public bool Machine { get; init; }

    /// <inheritdoc cref="SnapshotLine.DatabaseBackup"/>
    public string? DatabaseBackup { get; init; }

    /// <inheritdoc cref="SnapshotLine.DatabaseId"/>
    public string? DatabaseId { get; init; }

    /// <inheritdoc cref="SnapshotLine.Source"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Source { get; init; }

    /// <summary>Gets the IDs of the volumes whose content it holds.</summary>
    public IReadOnlyList<string> Volumes { get; init; } = [];

    public IReadOnlyList<string> Excludes { get; init; } = [];

    public IReadOnlyList<string>? ExcludesIgnoringCase { get; init; }

    /// <inheritdoc cref="SnapshotLine.SkippedPaths"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? SkippedPaths { get; init; }

    /// <inheritdoc cref="SnapshotLine.PathConsistency"/>
    public IReadOnlyDictionary<string, string>? PathConsistency { get; init; }

    /// <inheritdoc cref="SnapshotLine.Devices"/>
    public IReadOnlyDictionary<string, string>? Devices { get; init; }

    /// <inheritdoc cref="SnapshotLine.FileSystems"/>
    public IReadOnlyDictionary<string, string>? FileSystems { get; init; }

    /// <inheritdoc cref="SnapshotLine.ChangedFiles"/>
    public IReadOnlyList<string>? ChangedFiles { get; init; }

    /// <inheritdoc cref="SnapshotLine.Suspicion"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Model.Points.Suspicion? Suspicion { get; init; }

    /// <inheritdoc cref="SnapshotLine.Dropouts"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Model.Points.Dropout>? Dropouts { get; init; }

    /// <summary>Returns null for a line from an earlier release, which does not report them.</summary>
    public static CatalogFacts? Of(SnapshotLine line) =>
        line.Consistency is null
            ? null
            : new()
            {
                Consistency = line.Consistency,
                Cluster = line.Cluster,
                RecoveryKey = line.RecoveryKey,
                SafetyCopy = line.SafetyCopy == true,
                Repaired = line.Repaired == true,
                Incomplete = line.Incomplete,
                Machine = line.Machine == true,
                DatabaseBackup = line.DatabaseBackup,
                DatabaseId = line.DatabaseId,
                Source = line.Source,
                Volumes = line.Volumes,
                Excludes = line.Excludes ?? [],
                ExcludesIgnoringCase = line.ExcludesIgnoringCase,
                SkippedPaths = line.SkippedPaths,
                PathConsistency = line.PathConsistency,
                Devices = line.Devices,
                FileSystems = line.FileSystems,
                ChangedFiles = line.ChangedFiles,
                Suspicion = line.Suspicion,
                Dropouts = line.Dropouts,
            };

    /// <summary>Returns null for no value, and for one of another version. The next listing replaces that.</summary>
    public static CatalogFacts? Parse(string? json) =>
        json is not null
        && JsonSerializer.Deserialize(json, StoredJson.Default.CatalogFacts) is { Version: CurrentVersion } facts
            ? facts
            : null;

    public string ToJson() => JsonSerializer.Serialize(this, StoredJson.Default.CatalogFacts);
}
