using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>How a cluster's configuration changes when its nodes become virtual machines. Pure.</summary>
internal static class RestoredSettings
{
    public static NodeSettings? Of(ClusterView configuration, string node) =>
        configuration.Nodes.GetValueOrDefault(new NodeName(node)).Value?.Settings;

    /// <summary>A fence device would report success for the original, while the virtual machine keeps running.</summary>
    public static NodeSettings ForGuest(NodeSettings settings) =>
        settings with
        {
            Power = null,
            PowerPassword = null,
            Revision = null,
        };

    /// <summary>Returns a configuration backup of a stopped cluster, so that no role starts on the lost storage.</summary>
    public static byte[] ForSite(byte[] file)
    {
        var backup = BackupFile.Read(file);
        var settings = backup.Cluster with { Stopped = true, Maintenance = null };
        var records = backup.Records.ToBuilder();
        records[RegistryKeys.Settings] = RegistryJson.Encode(settings, RegistryJson.Default.ClusterSettings);
        foreach (var (key, value) in backup.Records)
        {
            if (key.StartsWith(RegistryKeys.Nodes, StringComparison.Ordinal))
                records[key] = RegistryJson.Encode(
                    ForGuest(RegistryJson.Decode(value, RegistryJson.Default.NodeRecord)),
                    RegistryJson.Default.NodeRecord
                );
            else if (key.StartsWith(RegistryKeys.Roles, StringComparison.Ordinal))
                records[key] = RegistryJson.Encode(
                    RegistryJson.Decode(value, RegistryJson.Default.RoleSpec) with
                    {
                        Maintenance = null,
                    },
                    RegistryJson.Default.RoleSpec
                );
        }

        return BackupFile.Write(backup with { Cluster = settings, Records = records.ToImmutable() });
    }

    private static NodeRecord ForGuest(NodeRecord node) =>
        node with
        {
            Intent = node.Intent == NodeIntent.Evicted ? node.Intent : NodeIntent.Active,
            Quarantine = null,
            ShuttingDown = false,
            StoppingSince = null,
            PowerTrouble = null,
            Settings = node.Settings is { } settings ? ForGuest(settings) : null,
        };
}
