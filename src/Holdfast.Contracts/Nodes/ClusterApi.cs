using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Logs;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on the cluster as a whole.</summary>
public static class ClusterApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);
    private static readonly ApiGroup NodeOnly = new(ApiArea.Cluster, ApiServers.Node);

    public static Contract<ClusterStatus> Get =>
        new(Group, "/cluster", "Returns the cluster status: nodes, roles, store and warnings.")
        {
            Query = [LogApi.OutputParameter],
        };

    public static Contract<IAsyncEnumerable<ClusterStatus>> Watch =>
        new(NodeOnly, "/watch", "Streams the cluster status whenever it changes.");

    public static Contract<Done> Stop =>
        new(Group, "POST /cluster/stop", Controls, [], "Stops all roles and jobs except the management service.");

    public static Contract<Done> Start =>
        new(Group, "POST /cluster/start", Controls, [], "Starts the roles and jobs of a stopped cluster.");

    public static Contract<MaintenanceRequest, Done> StartMaintenance =>
        new(Group, "POST /cluster/maintenance", Controls, [], "Starts maintenance mode for the cluster.");

    public static Contract<Done> EndMaintenance =>
        new(Group, "DELETE /cluster/maintenance", Controls, [], "Ends maintenance mode for the cluster.");

    public static Contract<VotersRequest, Done> SetVoters =>
        new(
            Group,
            "POST /cluster/voters",
            Configures,
            [],
            "Sets the number of voters, or when a failed one is replaced."
        );

    public static Contract<string, ApplyResponse> Apply =>
        new(
            NodeOnly,
            "POST /apply",
            Executes | Overwrites | Deletes,
            [DeclarationChange, RetentionLower, SyncDeclare, .. RoleEffects.JobActs],
            "Applies a configuration of roles, jobs and calendars atomically."
        )
        {
            Query = [("dryRun", "Set to true to preview the changes without applying them.")],
        };

    public static Contract<WhatIfAnswer> WhatIf =>
        new(Group, "/what-if", "Predicts the effect of node failures.")
        {
            Query = [("down", "Comma-separated list of failed nodes.")],
        };

    public static Contract<IReadOnlyList<FailureOutlook>> ListFailures =>
        new(
            Group,
            "/failures",
            $"Reports the effect of each single-node failure and, for up to {FailureOutlook.MostNodesForPairs} nodes, each two-node failure."
        )
        {
            Query = [("pairs", "Set to false to report single-node failures only.")],
        };

    public static Contract<DoctorReport> Doctor => new(Group, "/doctor", "Runs diagnostics on every node.");

    public static Contract<TokenRequest, TokenResponse> CreateJoinToken =>
        new(Group, "POST /tokens", Configures | Reveals, [], "Creates a join token for a new node.")
        {
            RestPath = "/tokens/join",
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<IReadOnlyList<JoinTokenInfo>> ListJoinTokens =>
        new(Group, "/join-tokens", "Lists the join tokens that can still be used.", Reveals)
        {
            Areas = [ApiArea.People],
            IsAudited = false,
        };

    public static Contract<Done> RevokeJoinToken =>
        new(Group, "DELETE /join-tokens/{id}", Configures, [], "Revokes an unused join token.")
        {
            Areas = [ApiArea.People],
        };

    // The backup holds every record, including sealed secrets and password hashes.
    public static Contract<Stream> Backup =>
        new(Group, "/backup", "Downloads a backup of the cluster configuration.", Reveals);

    public static Contract<RestoreRequest, RestoreResponse> Restore =>
        new(
            Group,
            "POST /restore",
            Executes | Overwrites,
            [ClusterRestore],
            "Restores the cluster configuration from a backup. Supports a dry run."
        )
        {
            Areas = ApiArea.Unlimited(ApiArea.Cluster),
            HidesBody = true,
        };
}
