using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Tests.Trust;

internal static class TestKeys
{
    /// <summary>Creates the keys of a node at 127.0.0.1, in a cluster of its own.</summary>
    public static NodeKeys Create(string directory, NodeName node)
    {
        var (keys, now) = (new NodeKeys(directory), TimeProvider.System.GetUtcNow());
        var authority = ClusterAuthority.Create("shop", now);
        using var certificate = authority.Sign(keys.Request(node), node, "127.0.0.1", now);
        keys.Install(
            authority.Certificate.ExportCertificatePem(),
            certificate.ExportCertificatePem(),
            new byte[32],
            authority.Revoke(null, [], now).List
        );
        return keys;
    }
}
