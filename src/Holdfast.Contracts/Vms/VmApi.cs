using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Vms;

/// <summary>The operations on the guest of a <c>virtual-machine</c> role.</summary>
public static class VmApi
{
    /// <summary>The subprotocol that the consoles select, if the client offers it.</summary>
    public const string WebSocketProtocol = "binary";

    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<VmStatus> Get =>
        new(Group, "/roles/{role}/vm", "Returns the state, disks and addresses of a role's running virtual machine.");

    public static Contract<VmResizeRequest, Done> Resize =>
        new(Group, "POST /roles/{role}/vm/resize", Configures, [], "Grows a disk of a role's running virtual machine.");

    public static Contract<Stream> Serial =>
        Console("/roles/{role}/vm/serial", "Opens a WebSocket to the serial port of a role's virtual machine.");

    public static Contract<Stream> Screen =>
        Console("/roles/{role}/vm/screen", "Opens a WebSocket to the screen (VNC) of a role's virtual machine.");

    // What follows the handshake is not a body, so the audit must not read it.
    private static Contract<Stream> Console(string path, string summary) =>
        new(Group, path, summary, Reveals | Executes) { IsWebSocket = true, HidesBody = true };
}
