using System.Text.Json;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

/// <summary>Refuses to delete a database role that holds the management history.</summary>
internal static class HistoryGuard
{
    /// <exception cref="HoldfastException">Code <c>role.holds-history</c>.</exception>
    public static async Task RequireUnusedAsync(
        ClusterRegistry registry,
        ClusterView view,
        RoleName role,
        CancellationToken cancellationToken
    )
    {
        // Without the management service, nobody could move the history away.
        if (
            view.Roles.GetValueOrDefault(role).Value is not { Replication: not null } spec
            || !view.Roles.ContainsKey(ManagementRole.Name)
        )
            return;
        var key = RegistryKeys.Management + HistoryLocation.Document;
        if (!(await registry.Store.ReadAsync(key, cancellationToken)).Records.TryGetValue(key, out var document))
            return;
        var location = JsonSerializer.Deserialize(document.Value.Span, RestJson.Default.HistoryLocation)!;
        RequireUnused(location, role, spec.Desired);
    }

    internal static void RequireUnused(HistoryLocation location, RoleName role, DesiredState desired)
    {
        if (location.Database == role.Value)
            throw InUse(
                $"Role {role} stores the management history.",
                "Move it first: holdfast history move --local, or --database with another role."
            );
        if (location.Target == role.Value)
            throw InUse(
                $"The management history is about to move to role {role}.",
                "Cancel that by moving the history to where it is; see 'holdfast history status'."
            );
        if (location.Former.Contains(role.Value) && desired == DesiredState.Online)
            throw InUse(
                $"The management history has not been copied out of role {role} yet.",
                $"See 'holdfast history status'. To give up that history, run 'holdfast role stop {role}' first."
            );
    }

    private static HoldfastException InUse(string cause, string hint) =>
        new(ErrorKind.Conflict, "role.holds-history", $"{cause} Nothing was changed.", hint);
}
