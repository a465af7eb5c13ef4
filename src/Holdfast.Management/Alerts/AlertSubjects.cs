using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts;

/// <summary>Tells from an alert's subject whether that has been deleted. Pure.</summary>
internal static class AlertSubjects
{
    /// <returns>False also if the subject is of a kind that is not known here.</returns>
    public static bool IsDeleted(
        string subject,
        ClusterStatus cluster,
        IEnumerable<string> policies,
        IEnumerable<string> vaults,
        IEnumerable<string> channels
    )
    {
        var parts = subject.Split(':', '/');
        var present = parts[0] switch
        {
            "role" or "job" or "wal-gap" or "postgresql" or "shared-volume" => cluster.Roles.Select(role => role.Name),
            "node" or "power" or "disk" => cluster.Nodes.Select(node => node.Name),
            "replicated-disk" => cluster.ReplicatedDisks?.Select(disk => disk.Name) ?? [],
            "sync" => cluster.Syncs,
            "policy" => policies,
            "vault" => vaults,
            "channel" => channels,
            _ => null,
        };
        return parts is [_, var name, ..] && present?.Contains(name) == false;
    }
}
