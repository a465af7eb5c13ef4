using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.People;

namespace Holdfast.Management.Approvals;

/// <summary>What may become of an approval, and by whom: pure.</summary>
internal static class ApprovalRules
{
    /// <summary>Somebody agrees.</summary>
    /// <param name="digest">Of the request that they saw.</param>
    /// <exception cref="HoldfastException">Codes <c>approval.own</c>, <c>approval.no-person</c>, <c>approval.other-request</c>, <c>approval.decided</c>, <c>approval.expired</c>, <c>access.denied</c>.</exception>
    public static Approval Approve(Approval approval, Person by, string? digest, DateTimeOffset now)
    {
        RequireWaiting(approval, now);
        if (by.Level < AccessLevel.Admin) throw new HoldfastException(ErrorKind.Forbidden, "access.denied", $"Approving requires admin access, but {by.Name} has {by.Level.ToString().ToLowerInvariant()} access.", "Another administrator can approve it.");
        if (by.Is(approval.Principal))
            throw new HoldfastException(
                ErrorKind.Forbidden, "approval.own", $"{by.Principal} cannot approve their own request.",
                "Another administrator has to approve it. A token's request counts as that of its creator.");
        if (!by.HasEyes) throw new HoldfastException(ErrorKind.Forbidden, "approval.no-person", $"{by.Name} is not a user and cannot approve requests.", "An administrator who is signed in can approve it.");
        if (digest != approval.Digest) throw new HoldfastException(ErrorKind.Conflict, "approval.other-request", "digest: does not match the request.", "Review the request with GET /api/v1/approvals/ID and send its digest.");
        return approval with { State = ApprovalState.Running, DecidedBy = by.Name, DecidedAt = now };
    }

    /// <summary>Somebody does not agree, or who asked takes it back.</summary>
    /// <exception cref="HoldfastException">Codes <c>approval.decided</c>, <c>approval.expired</c>.</exception>
    public static Approval Refuse(Approval approval, Person by, string? why, DateTimeOffset now)
    {
        RequireWaiting(approval, now);
        var sentence = by.Is(approval.Principal) ? $"Withdrawn by {by.Name}" : $"Rejected by {by.Name}";
        return Over(approval with { DecidedBy = by.Name, DecidedAt = now }, ApprovalState.Refused, null, string.IsNullOrWhiteSpace(why) ? sentence + "." : $"{sentence}: {why.Trim()}");
    }

    /// <summary>What came of it. What was asked is kept as its digest only.</summary>
    public static Approval Over(Approval approval, ApprovalState state, int? status, string outcome) =>
        approval with { State = state, Status = status, Outcome = outcome, Request = approval.Request with { Body = [] } };

    /// <summary>The audit entry for what came of an approved request.</summary>
    public static DocumentAudit AuditOf(Approval over) => new(
        over.AskedBy, over.Address, $"{over.What} ({over.Id}), approved by {over.DecidedBy}",
        over.State == ApprovalState.Done
            ? "done"
            : $"{Phrases.Word(over.State)}: {SecretText.Mask(over.Outcome ?? "")}");

    /// <summary>What an owner of the service does with what an earlier one began and did not finish.</summary>
    /// <param name="act">The act; null of one that this build does not know.</param>
    /// <param name="stamp">Of what it is about, as that is now; null when it is gone, or has none.</param>
    /// <param name="gone">Whether what it is about is not there any more.</param>
    /// <returns>The end of it; null when it has to be carried out.</returns>
    public static Approval? Resume(Approval approval, DestructiveAct? act, string? stamp, bool gone) =>
        gone && act is { Removes: true } ? Over(approval, ApprovalState.Done, null, "The management service failed over during the request. The object was deleted as requested.")
        : !gone && act is { Repeatable: true } && approval.Stamp is not null && stamp == approval.Stamp ? null
        : Over(approval, ApprovalState.Unknown, null, "The service stopped during the request; the outcome is unknown. Check the result and submit it again if needed.");

    private static void RequireWaiting(Approval approval, DateTimeOffset now)
    {
        switch (approval.StateAt(now))
        {
            case ApprovalState.Waiting:
                return;
            case ApprovalState.Expired:
                throw new HoldfastException(ErrorKind.Conflict, "approval.expired", $"The request expired at {approval.Expires.UtcDateTime:yyyy-MM-dd HH:mm} UTC.", "Submit the request again.");
            default:
                throw new HoldfastException(ErrorKind.Conflict, "approval.decided", $"{approval.DecidedBy} has already decided this request.", $"See GET /api/v1/approvals/{approval.Id} for the result.");
        }
    }
}
