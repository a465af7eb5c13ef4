using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Local;

/// <summary>Where a voter's etcd member listens.</summary>
public static class EtcdAddress
{
    public const int ClientPort = 2379;
    public const int PeerPort = 2380;

    public static string ClientUrl(string address) => Url(address, ClientPort);

    public static string PeerUrl(string address) => Url(address, PeerPort);

    public static string Url(string address, int port) => $"https://{DoorAddress.At(address, port)}";
}
