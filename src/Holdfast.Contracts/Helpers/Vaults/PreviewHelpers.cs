using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>Dry runs of restores and of work on a vault.</summary>
public static class PreviewHelpers
{
    public static HelperCall<RestorePreviewRequest, RestorePreview> PreviewRestore =>
        new("preview-restore", PreviewHelperJson.Default);

    public static HelperCall<DatabasePreviewRequest, DatabaseRestoreInfo> PreviewDatabaseRestore =>
        new("preview-database-restore", PreviewHelperJson.Default);

    public static HelperCall<DatabasePreviewRequest, DatabaseDumpInfo> PreviewDatabaseDump =>
        new("preview-database-dump", PreviewHelperJson.Default);

    public static HelperCall<WorkPreviewRequest, ForgetLine> PreviewForget =>
        new("preview-forget", PreviewHelperJson.Default);

    public static HelperCall<WorkPreviewRequest, PruneLine> PreviewPrune =>
        new("preview-prune", PreviewHelperJson.Default);

    public static HelperCall<WorkPreviewRequest, SeedLine> PreviewSeed =>
        new("preview-seed", PreviewHelperJson.Default);

    public static HelperCall<WorkPreviewRequest, RepairLine> PreviewRepair =>
        new("preview-repair", PreviewHelperJson.Default);
}

/// <param name="Includes">The patterns of the paths to restore; empty for all.</param>
public sealed record RestorePreviewRequest(
    VaultTarget Vault,
    string Snapshot,
    string Target,
    IReadOnlyList<string> Includes,
    bool Inside,
    InsideOptions? InsideOptions = null,
    bool? OwnershipByName = null,
    bool ReplaceSource = false
);

public sealed record RestorePreview(
    IReadOnlyList<RestoreActionLine> Actions,
    IReadOnlyList<RunIssueLine> Issues,
    RestoreSummaryLine Summary
);

public sealed record DatabasePreviewRequest(VaultTarget Vault, DatabaseWanted Database, string Target);

public sealed record WorkPreviewRequest(VaultTarget Vault, VaultWork Work, Policies.PolicyClaims? Policies = null);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(RestorePreviewRequest))]
[JsonSerializable(typeof(RestorePreview))]
[JsonSerializable(typeof(DatabasePreviewRequest))]
[JsonSerializable(typeof(DatabaseRestoreInfo))]
[JsonSerializable(typeof(DatabaseDumpInfo))]
[JsonSerializable(typeof(WorkPreviewRequest))]
[JsonSerializable(typeof(ForgetLine))]
[JsonSerializable(typeof(PruneLine))]
[JsonSerializable(typeof(SeedLine))]
[JsonSerializable(typeof(RepairLine))]
public sealed partial class PreviewHelperJson : JsonSerializerContext;
