using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The names by which PostgreSQL knows a member.</summary>
public static class MemberNames
{
    public const string SlotPrefix = MemberSource.SlotPrefix;

    private const string StandbyPrefix = "holdfast:";
    private const int MaxIdentifierLength = 63;

    public static string Slot(NodeName node) => Shorten(SlotPrefix + node.Value, MaxIdentifierLength).Replace('-', '_');

    /// <summary>
    /// A standby's <c>application_name</c>. Any WAL receiver of that name confirms commits, so the prefix keeps a
    /// subscription that is named like a node from doing so.
    /// </summary>
    public static string Standby(NodeName node) =>
        StandbyPrefix.Length + node.Value.Length <= MaxIdentifierLength ? StandbyPrefix + node.Value : node.Value;

    internal static NodeName? NodeOf(string standby) =>
        standby.Split(':')[^1] is var name && EntityName.IsValid(name) && Standby(new(name)) == standby
            ? new NodeName(name)
            : null;

    /// <summary>A <c>synchronous_standby_names</c> that waits for all of these (replication rule 4).</summary>
    internal static string SynchronousSetting(IReadOnlyCollection<NodeName> nodes) =>
        nodes.Count == 0
            ? ""
            : $"ANY {nodes.Count} ({string.Join(", ", nodes.Order().Select(node => $"\"{Standby(node)}\""))})";

    internal static NodeName[] ParseSynchronousSetting(string setting)
    {
        NodeName[] nodes = [.. setting.Split('"').Select(NodeOf).OfType<NodeName>()];
        return SynchronousSetting(nodes) == setting ? nodes : [];
    }

    internal static string Shorten(string name, int length) =>
        name.Length <= length ? name : name[..(length - 16)] + Digest(name);

    internal static string Digest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
}
