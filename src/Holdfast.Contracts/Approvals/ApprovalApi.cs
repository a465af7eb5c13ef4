using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Approvals;

/// <summary>The operations on requests that wait for a second administrator.</summary>
public static class ApprovalApi
{
    private static readonly ApiGroup Group = new(ApiArea.People, ApiServers.Rest);

    public static Contract<IReadOnlyList<ActInfo>> ListActs =>
        new(Group, "/acts", "Lists the actions that can require approval by a second administrator.")
        {
            RestAlias = "/approval-actions",
        };

    public static Contract<IReadOnlyList<ApprovalInfo>> List =>
        new(Group, "/approvals", "Lists approval requests, newest first.")
        {
            Query = [("state", "waiting, running, done, failed, unknown, refused or expired.")],
        };

    public static Contract<ApprovalDetail> Get =>
        new(Group, "/approvals/{id}", "Returns an approval request with its request body.", Reveals);

    public static Contract<ApprovalAnswer, ApprovalDone> Approve =>
        new(Group, "POST /approvals/{id}/approve", Executes, [], "Approves a request and executes it immediately.")
        {
            ReadOnlyFieldsOf = typeof(ApprovalInfo),
        };

    public static Contract<ApprovalRefusal, ApprovalDone> Reject =>
        new(Group, "POST /approvals/{id}/refuse", Configures, [], "Rejects a request, or withdraws your own.")
        {
            RestAlias = "/approvals/{id}/reject",
            ReadOnlyFieldsOf = typeof(ApprovalInfo),
        };
}
