using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Agent.Local;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>A lost node that the appliance runs as a virtual machine. A plan contains this record.</summary>
/// <param name="Name">The appliance's <c>snapshot-vm</c> role.</param>
/// <param name="Cards">Its network cards, as the key <c>cards</c> takes them.</param>
internal sealed record Guest(
    string Name,
    string Directory,
    LayoutNode Node,
    RecoverySnapshot Snapshot,
    IReadOnlyList<string> Cards,
    GuestHardware Hardware
)
{
    private const int LongestPrefix = 40;

    /// <summary>Gets the name in <c>holdfast recovery list</c>.</summary>
    [JsonIgnore]
    public string Recovery => RecoveryOf(Name);

    [JsonIgnore]
    public string StateDirectory => StateOf(Directory);

    /// <summary>Gets where its disk is built, before the virtual machine takes it over.</summary>
    [JsonIgnore]
    public string PreparedDisk => Path.Join(Directory, "disk.raw");

    /// <summary>Gets where its etcd member accepts clients, once it has one.</summary>
    [JsonIgnore]
    public IPEndPoint Store => new(IPAddress.Parse(Node.Address), EtcdAddress.ClientPort);

    /// <summary>One name for each node, so that the appliance never has two machines with one identity.</summary>
    public static string NameOf(string clusterId, string node)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterId} {node}"));
        return $"node-{node[..Math.Min(node.Length, LongestPrefix)]}-{Convert.ToHexStringLower(digest, 0, 4)}";
    }

    public static string RecoveryOf(string name) => $"{name}.vm";

    public static string StateOf(string directory) => Path.Join(directory, "state");

    public static List<Guest> ListOf(RecoveryPlan plan) => PlanParameters.Nodes.Read(plan, SiteJson.Default.Guest);

    public KeyValuePair<string, string> ToParameter() =>
        PlanParameters.Nodes.Write(Node.Name, this, SiteJson.Default.Guest);
}

internal sealed record GuestHardware(long MemoryBytes, int Cpus, string DiskBus);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Guest))]
[JsonSerializable(typeof(NodeFailback))]
internal sealed partial class SiteJson : JsonSerializerContext;
