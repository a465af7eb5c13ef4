using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Operations;

/// <summary>Tests the endpoints of changed syncs. It returns warnings, or throws a refusal.</summary>
internal delegate Task<IReadOnlyList<string>> SyncChangeCheck(
    IReadOnlyList<(RoleSpec? Before, RoleSpec After)> changes,
    CancellationToken cancellationToken
);
