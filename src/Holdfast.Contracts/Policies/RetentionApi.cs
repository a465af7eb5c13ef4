using Holdfast.Contracts.Approvals;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Policies;

/// <summary>The operations on what policies expire, and on the snapshots that none of them manages.</summary>
public static class RetentionApi
{
    private static readonly ApiGroup Group = new(ApiArea.Policies, ApiServers.Rest);
    private static readonly ApiGroup Node = new(ApiArea.Jobs, ApiServers.Node);

    public static Contract<PolicyClaims> GetClaims =>
        new(Node, "/retention-claims", "Returns what the policies keep in a vault.")
        {
            Query = [("vault", "The vault's location.")],
        };

    public static Contract<UnmanagedList> ListUnmanaged =>
        new(Group, "/unmanaged-snapshots", "Lists the snapshots that no retention rule applies to.", Inspects)
        {
            Query = [("vault", "Only this vault.")],
        };

    public static Contract<RetentionReport> ListExpiring =>
        new(Group, "/jobs/{job}/expiring", "Lists the snapshots that a prune job would forget now.", Inspects);

    public static Contract<AdoptRequest, AdoptResult> Adopt =>
        new(
            Group,
            "POST /policies/{name}/adopt",
            Deletes,
            [DestructiveActs.RetentionLower],
            "Puts unmanaged snapshots under the retention of a policy."
        )
        {
            Query = [PolicyApi.DryRun],
        };

    public static Contract<ExpireRequest, ExpireResult> Expire =>
        new(
            Group,
            "POST /vaults/{name}/expire",
            Deletes,
            [DestructiveActs.SnapshotForget],
            "Forgets the snapshots of an unmanaged history."
        )
        {
            Query = [PolicyApi.DryRun],
        };

    public static Contract<AcceptChangeRequest, AcceptChangeResult> AcceptChange =>
        new(
            Group,
            "POST /vaults/{name}/accept-change",
            Deletes,
            [DestructiveActs.RetentionLower],
            "Accepts a suspect change, so that retention no longer keeps the snapshots before it."
        )
        {
            Query = [PolicyApi.DryRun],
        };

    public static Contract<MissingReport> ListMissing =>
        new(Group, "/vaults/{name}/missing", "Lists the restore points that were removed outside Holdfast.", Inspects);

    public static Contract<AcceptLossRequest, AcceptLossResult> AcceptLoss =>
        new(
            Group,
            "POST /vaults/{name}/accept-loss",
            Deletes,
            [DestructiveActs.SnapshotForget],
            "Gives up missing restore points, so that a prune frees their data and no job copies them back."
        )
        {
            Query = [PolicyApi.DryRun],
        };
}
