using System.Text;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

/// <summary>A <c>power</c> setting with secret options is stored encrypted; the node record has placeholders.</summary>
internal static class SealedFenceOptions
{
    /// <summary>The first record format with placeholders. Older builds would send them to the device.</summary>
    public const int SinceFormat = 2;

    public static bool IsSealed(string? power) =>
        FenceSecrets.Find(power).Any(option => FenceSecrets.IsSealed(option.Value));

    public static bool NeedsSealing(string? power, int format) =>
        format >= SinceFormat && FenceSecrets.Find(power).Any(option => !FenceSecrets.IsSealed(option.Value));

    public static StoreWrite Write(NodeName node, string power, byte[] clusterKey) =>
        new(KeyOf(node), NodeKeys.SealedRecord(clusterKey, Encoding.UTF8.GetBytes(power), NameOf(node)));

    public static StoreWrite Delete(NodeName node) => new(KeyOf(node), null);

    /// <summary>Returns a stored setting with its secrets in clear.</summary>
    /// <exception cref="HoldfastException">Code <c>node.no-power-password</c>.</exception>
    public static async Task<string> OpenAsync(
        NodeName node,
        string power,
        ClusterRegistry registry,
        Func<CancellationToken, Task<(byte[] Key, long Revision)>> clusterKey,
        CancellationToken cancellationToken
    )
    {
        if (!IsSealed(power))
            return power;

        var secret = await registry.FindAsync(KeyOf(node), RegistryJson.Default.SealedSecret, cancellationToken)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "node.no-power-password",
                $"The secret options of the fence device of node {node} are missing from the cluster store.",
                $"Set them again with 'holdfast node set {node} power=…'."
            );
        var (key, _) = await clusterKey(cancellationToken);
        return Encoding.UTF8.GetString(NodeKeys.Open(key, secret.Value, NameOf(node)));
    }

    private static string KeyOf(NodeName node) => RegistryKeys.FenceOptions + node.Value;

    private static string NameOf(NodeName node) => KeyOf(node)[RegistryKeys.Secrets.Length..];
}
