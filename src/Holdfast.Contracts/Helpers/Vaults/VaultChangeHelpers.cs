using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>Short changes of a vault or a snapshot. Long ones are jobs.</summary>
public static class VaultChangeHelpers
{
    public static HelperCall<VaultActRequest, CreatedVault> CreateVault =>
        new("create-vault", VaultChangeHelperJson.Default);

    public static HelperCall<VaultActRequest, VaultKeyChange> AddKey => new("add-key", VaultChangeHelperJson.Default);

    public static HelperCall<VaultActRequest, VaultKeyChange> RemoveKey =>
        new("remove-key", VaultChangeHelperJson.Default);

    public static HelperCall<VaultActRequest, UnlockLine> UnlockVault =>
        new("unlock-vault", VaultChangeHelperJson.Default);

    public static HelperCall<SnapshotChangeRequest, SnapshotChange[]> TagSnapshot =>
        new("tag-snapshot", VaultChangeHelperJson.Default);

    public static HelperCall<SnapshotChangeRequest, ForgetLine> ForgetSnapshot =>
        new("forget-snapshot", VaultChangeHelperJson.Default);

    public static HelperCall<SnapshotChangeRequest, SnapshotChange[]> UndeleteSnapshot =>
        new("undelete-snapshot", VaultChangeHelperJson.Default);
}

/// <param name="Snapshot">An ID or its prefix.</param>
/// <param name="Delay">How long a forgotten snapshot stays in the trash.</param>
public sealed record SnapshotChangeRequest(
    VaultTarget Vault,
    string Snapshot,
    IReadOnlyList<string> AddTags,
    IReadOnlyList<string> RemoveTags,
    TimeSpan Delay
);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(VaultActRequest))]
[JsonSerializable(typeof(CreatedVault))]
[JsonSerializable(typeof(VaultKeyChange))]
[JsonSerializable(typeof(UnlockLine))]
[JsonSerializable(typeof(SnapshotChangeRequest))]
[JsonSerializable(typeof(SnapshotChange[]))]
[JsonSerializable(typeof(ForgetLine))]
public sealed partial class VaultChangeHelperJson : JsonSerializerContext;
