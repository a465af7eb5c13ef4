using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>A plan that the brake holds until an operator confirms or rejects it.</summary>
public sealed record SyncHold
{
    /// <summary>Gets a digest of the held changes. Another session that finds the same changes gives the same ID.</summary>
    public required string Id { get; init; }

    public required HoldReason Reason { get; init; }

    /// <summary>Gets the endpoint that the changes come from, or the one that was replaced.</summary>
    public required string Source { get; init; }

    /// <summary>Gets the other endpoint. The same changes are held for any further ones, under the same ID.</summary>
    public required string Destination { get; init; }

    /// <summary>Gets how many files would be deleted or emptied.</summary>
    public required long Deletions { get; init; }

    public required long Overwrites { get; init; }

    /// <summary>Gets how many of the overwritten files would return to earlier versions.</summary>
    public long Reverted { get; init; }

    /// <summary>Gets whether a replaced root has data that is unrelated to the other endpoint's.</summary>
    public bool IsUnrelated { get; init; }

    /// <summary>Gets how many files would be deleted or overwritten in a replaced root itself.</summary>
    public long SourceLosses { get; init; }

    /// <summary>Gets how many files the destination lost shortly before. They count against the limits too.</summary>
    public long EarlierLosses { get; init; }

    /// <summary>Gets whether it is held only because more of the same changes were rejected.</summary>
    public bool FollowsRejection { get; init; }

    /// <summary>Gets how many entries would get another owner or ACL, because accounts now go by name.</summary>
    public long OwnerChanges { get; init; }

    /// <summary>Gets whether the destination's top folder would be restricted.</summary>
    public bool RestrictsRoot { get; init; }

    /// <summary>Gets how many files the destination has.</summary>
    public required long Files { get; init; }

    /// <summary>Gets up to 20 of the affected paths.</summary>
    public required IReadOnlyList<SyncPath> Examples { get; init; }

    public required DateTimeOffset Since { get; init; }

    /// <summary>Gets the object and the cause. The caller adds how to confirm.</summary>
    public string Message =>
        Reason switch
        {
            HoldReason.AccessChange => (
                (
                    OwnerChanges > 0
                        ? $"Accounts have other IDs in {Source} than in {Destination}. The sync now copies owners by "
                            + $"name, which changes the owner or ACL of {Plural.Of(OwnerChanges, "file")}. "
                        : ""
                )
                + (
                    RestrictsRoot
                        ? $"The sync would restrict the top folder of {Destination} like that of {Source}."
                        : ""
                )
            ).TrimEnd(),
            HoldReason.EmptySource =>
                $"{Source} is empty, so the sync would delete {Deletions} of {Plural.Of(Files, "file")} in {Destination}.",
            HoldReason.ReplacedRoot => $"{Source} is not the folder that was last synced with {Destination}; "
                + (
                    IsUnrelated
                        ? "it has unrelated files, so its disk or path may be wrong. No undo separates mixed folders."
                        : "its disk may be unmounted or replaced."
                )
                + ReplacedRootLosses,
            HoldReason.Rollback =>
                $"{Source} seems to have been restored from a backup. The sync would return {Reverted} of "
                    + $"{Plural.Of(Files, "file")} in {Destination} to earlier versions"
                    + (Overwrites > Reverted ? $", overwrite {Overwrites - Reverted} more" : "")
                    + (Deletions > 0 ? $", and delete {Deletions}." : ".")
                    + History,
            _ when Overwrites == 0 =>
                $"The sync would delete or empty {Deletions} of {Plural.Of(Files, "file")} in {Destination}." + History,
            _ =>
                $"The sync would overwrite {Overwrites} and delete {Deletions} of {Plural.Of(Files, "file")} in {Destination}."
                    + History,
        };

    /// <summary>What keeps things as they are, instead of a confirmation; null unless access would change.</summary>
    /// <param name="numericIds">How this interface asks for numeric IDs.</param>
    public string? Alternative(string numericIds) =>
        (OwnerChanges > 0, RestrictsRoot) switch
        {
            (true, false) => $"To keep the numbers, {numericIds}.",
            (false, true) => $"To keep the folder open, open the top folder of {Source} as well.",
            (true, true) => $"To change neither, {numericIds}, and open the top folder of {Source} as well.",
            _ => null,
        };

    private string ReplacedRootLosses =>
        (Deletions > 0 ? $" The sync would delete {Deletions} of {Plural.Of(Files, "file")} in {Destination}." : "")
        + (Overwrites > 0 ? $" The sync would overwrite {Plural.Of(Overwrites, "file")} in {Destination}." : "")
        + (
            SourceLosses > 0
                ? $" The sync would delete or overwrite {Plural.Of(SourceLosses, "file")} in {Source}."
                : ""
        );

    private string History =>
        FollowsRejection ? " It continues changes that were rejected."
        : EarlierLosses > 0 ? $" It deleted or overwrote {EarlierLosses} there shortly before."
        : "";
}

/// <summary>The brake stopped a one-off run. The command adds the flag that confirms the plan.</summary>
public sealed class SyncHeldException(SyncHold hold)
    : HoldfastException(ErrorKind.Conflict, "sync.mass-change", hold.Message, "Check both folders before you confirm.")
{
    public SyncHold Hold { get; } = hold;
}
