using System.Net;
using System.Net.Sockets;
using Holdfast.Cluster;

namespace Holdfast.Agent.Local;

/// <summary>Checks that the machine still has the address that its certificate and its peers know it by.</summary>
internal static class NodeAddressCheck
{
    /// <summary>Returns the error to report, or null when the agent can listen on the address.</summary>
    public static HoldfastException? FindProblem(string node, string address, string stateDirectory)
    {
        var endpoint = new IPEndPoint(IPAddress.Parse(address), 0);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endpoint);
            return null;
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            return new(
                ErrorKind.Unavailable,
                "node.address-missing",
                $"Node {node} joined the cluster with the address {address}, which this machine no longer has.",
                "Restore the address; the node then resumes by itself. To use a new address, run "
                    + $"'holdfast node evict {node}' on another node, stop holdfast here, move {stateDirectory} "
                    + "aside, start holdfast and join again."
            );
        }
    }
}
