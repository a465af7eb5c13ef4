using System.Text.Json.Nodes;

namespace Holdfast.Linux.Qemu;

/// <summary>Plans how a tap device joins a bridge without changing the bridge's MTU or MAC address.</summary>
/// <remarks>A bridge takes the smallest MTU and the lowest address of its ports, unless they were set.</remarks>
public static class TapAttachment
{
    private const string HighestAddress = "fe:ff:ff:ff:ff:ff";
    private const string NoAddress = "00:00:00:00:00:00";

    /// <summary>Gets the arguments of <c>ip</c> whose output <see cref="Plan"/> reads.</summary>
    public static IReadOnlyList<string> Query { get; } = ["-json", "-details", "link", "show"];

    /// <summary>Returns the arguments of each <c>ip</c> command; null if there is no such bridge.</summary>
    public static IReadOnlyList<string[]>? Plan(string links, string tap, string bridge)
    {
        var all = JsonNode.Parse(links)!.AsArray();
        var device = all.FirstOrDefault(link => (string?)link!["ifname"] == bridge);

        // 'ip link set master' also accepts a bond, which would then send part of the host's traffic to the guest.
        if ((string?)device?["linkinfo"]?["info_kind"] != "bridge")
            return null;

        var (address, mtu) = ((string)device["address"]!, device["mtu"]!.ToString());
        string[] attach = ["link", "set", "dev", tap, "address", HighestAddress, "mtu", mtu, "master", bridge, "up"];

        // A bridge without ports would take the address of its first one. A bridge whose ports have all left has none.
        return address == NoAddress || all.Any(link => (string?)link!["master"] == bridge)
            ? [attach]
            :
            [
                ["link", "set", "dev", bridge, "address", address],
                attach,
            ];
    }
}
