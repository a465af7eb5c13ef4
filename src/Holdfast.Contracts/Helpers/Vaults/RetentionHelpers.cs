using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>The calls that apply the protection model to a vault outside a prune job.</summary>
public static class RetentionHelpers
{
    public static HelperCall<RetentionPreviewRequest, RetentionReport> Preview =>
        new("preview-retention", WorkerJson.Default);

    public static HelperCall<PresenceRequest, PresenceResult> ComparePoints =>
        new("compare-points", WorkerJson.Default);

    public static HelperCall<ExpiryRequest, ExpiryCount> Expire => new("expire-history", WorkerJson.Default);

    public static HelperCall<SnapshotChangeRequest, SnapshotChange[]> AcceptChange =>
        new("accept-change", VaultChangeHelperJson.Default);
}

/// <param name="Context">What a prune job would be told now, so that the preview and the job decide alike.</param>
public sealed record RetentionPreviewRequest(VaultTarget Vault, WorkerAssignment Context, RetentionQuery Query);

/// <param name="Until">The time of the newest snapshot to forget.</param>
/// <param name="Delay">How long the snapshots stay in the trash.</param>
public sealed record ExpiryRequest(
    VaultTarget Vault,
    WorkerAssignment Context,
    string History,
    DateTimeOffset Until,
    TimeSpan Delay
);

public sealed record ExpiryCount(int Forgotten, DateTimeOffset? DeleteAfter);

/// <param name="Context">With its <see cref="WorkerAssignment.Presence"/>.</param>
public sealed record PresenceRequest(VaultTarget Vault, WorkerAssignment Context);

/// <param name="Expected">The encoded list that replaces the last one.</param>
public sealed record PresenceResult(byte[] Expected);
