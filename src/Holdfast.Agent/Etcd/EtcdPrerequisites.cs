using System.Net;
using System.Net.NetworkInformation;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.Processes;

namespace Holdfast.Agent.Etcd;

/// <summary>Checks that a machine can run an etcd member, before anything depends on it.</summary>
internal static class EtcdPrerequisites
{
    /// <summary>Checks this machine, which must not run its own member yet.</summary>
    public static EtcdObstacle? Find(string address) =>
        CommandCheck.FindProgram("etcd") is null ? EtcdObstacle.NotInstalled
        : IsPortInUse(IPAddress.Parse(address), IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners())
            ? EtcdObstacle.PortInUse
        : null;

    /// <summary>A member serves clients on its address and on loopback, and its peers on its address.</summary>
    public static bool IsPortInUse(IPAddress address, IEnumerable<IPEndPoint> listeners) =>
        listeners.Any(listener =>
            listener.Port is EtcdAddress.ClientPort or EtcdAddress.PeerPort
            && (
                listener.Address.Equals(address)
                || listener.Address.Equals(IPAddress.Any)
                || listener.Address.Equals(IPAddress.IPv6Any)
                || (listener.Address.Equals(IPAddress.Loopback) && listener.Port == EtcdAddress.ClientPort)
            )
        );

    /// <exception cref="HoldfastException">Codes <c>etcd.not-installed</c>, <c>etcd.port-in-use</c>.</exception>
    public static void Require(string node, EtcdObstacle? obstacle)
    {
        if (obstacle == EtcdObstacle.NotInstalled)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "etcd.not-installed",
                $"Node {node} needs etcd for the cluster store, and it is not installed.",
                "Run on that node: apt-get install etcd-server && systemctl disable --now etcd"
            );
        }

        if (obstacle == EtcdObstacle.PortInUse)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "etcd.port-in-use",
                $"Node {node} cannot start etcd, because another program listens on port 2379 or 2380.",
                "The package etcd-server starts its own service. If nothing else uses it: systemctl disable --now etcd"
            );
        }
    }
}
