using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Agent.Recoveries;

/// <summary>Joins the declared recoveries with what the nodes report. Pure.</summary>
internal static class RecoveryInventory
{
    /// <param name="nodes">The report of each node; null for one that is down or did not answer.</param>
    public static RecoveryList Join(
        IEnumerable<(RoleSpec Spec, RoleSummary Summary)> roles,
        IReadOnlyDictionary<string, NodeRecoveries?> nodes,
        int format
    )
    {
        List<RecoveryInfo> recoveries =
        [
            .. from role in roles
            from resource in role.Spec.Resources
            where RecoveryResources.KindOf(resource.Type) is not null
            let recovery = Declared(role.Spec, role.Summary, resource, nodes)
            where !role.Spec.Deleting || recovery.Status is not null
            select recovery,
        ];
        var declared = recoveries.Select(recovery => (recovery.Node, recovery.Status?.Id)).ToHashSet();
        List<RecoveryWarning> warnings = [];
        foreach (var (node, report) in nodes.OrderBy(entry => entry.Key, StringComparer.Ordinal))
        {
            if (report is null)
            {
                warnings.Add(RecoveryWarning.SilentNode(node));
                continue;
            }

            warnings.AddRange(report.Survey.Unresponsive.Select(id => RecoveryWarning.Unresponsive(id, node)));
            recoveries.AddRange(
                from status in report.Survey.Running
                where !declared.Contains((node, status.Id))
                select RecoveryInfo.Standalone(status, node) with
                {
                    Backup = report.Backups.GetValueOrDefault(status.Id),
                }
            );
        }

        return new([.. recoveries.OrderBy(recovery => recovery.Name, StringComparer.Ordinal)], warnings, format);
    }

    private static RecoveryInfo Declared(
        RoleSpec role,
        RoleSummary summary,
        ResourceSpec resource,
        IReadOnlyDictionary<string, NodeRecoveries?> nodes
    )
    {
        var name = $"{role.Name}.{resource.Name}";
        var report = summary.Owner is { } owner ? nodes.GetValueOrDefault(owner) : null;
        var status = report?.Survey.Running.FirstOrDefault(one => one.Name == name);
        var reported = summary.Resources.FirstOrDefault(one => one.Name == resource.Name.Value);
        var isWanted = role.Desired == DesiredState.Online && resource.Desired == DesiredState.Online;
        var state =
            status is not null ? (isWanted ? RecoveryState.Running : RecoveryState.Stopping)
            : summary.Owner is not null && report is null ? RecoveryState.Unknown
            : StateWithoutProcess(summary.State, reported?.State, isWanted);
        var reason = reported is { Reason.Length: > 0 } ? reported.Reason : summary.Reason;
        IReadOnlyList<string> snapshots = resource.Text("snapshot") is { } snapshot
            ? [snapshot]
            : resource.Properties.GetValueOrDefault("snapshots")?.Items ?? [];
        return new()
        {
            Id = name,
            Name = name,
            Kind = RecoveryResources.KindOf(resource.Type)!.Value,
            State = state,
            Reason = state is RecoveryState.Starting or RecoveryState.Failed ? reason : null,
            Node = summary.Owner ?? (role.PossibleOwners is [var only] ? only.Value : null),
            Role = role.Name.Value,
            Resource = resource.Name.Value,
            StateDirectory = resource.Text("state") ?? resource.Text("target") ?? "",
            Vault = resource.Text("vault"),
            Snapshots = status?.Snapshots ?? snapshots,
            Status = status,
            Backup = status is null ? null : report!.Backups.GetValueOrDefault(status.Id),
        };
    }

    private static RecoveryState StateWithoutProcess(string role, string? resource, bool isWanted) =>
        (resource, isWanted) switch
        {
            ("online" or "starting" or "stopping", false) => RecoveryState.Stopping,
            (_, false) => RecoveryState.Stopped,
            ("online", _) => RecoveryState.Unknown,
            _ => role == "failed" || resource == "failed" ? RecoveryState.Failed : RecoveryState.Starting,
        };
}
