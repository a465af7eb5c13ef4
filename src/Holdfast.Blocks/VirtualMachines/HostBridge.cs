using System.ComponentModel;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>Connects a machine's tap device to a bridge. The device disappears when qemu exits.</summary>
internal static class HostBridge
{
    public static async Task AttachAsync(string tap, string bridge, CancellationToken cancellationToken)
    {
        var links = await IpAsync(bridge, [.. TapAttachment.Query], cancellationToken);
        var commands = TapAttachment.Plan(links, tap, bridge)
            ?? throw Failed(bridge, "there is no such bridge", "List the bridges: ip link show type bridge");
        foreach (var arguments in commands)
            await IpAsync(bridge, arguments, cancellationToken);
    }

    private static async Task<string> IpAsync(string bridge, string[] arguments, CancellationToken cancellationToken)
    {
        try
        {
            var result = await ProcessRunner.RunAsync(new ProcessSpec("ip", arguments), cancellationToken);
            return result.ExitCode == 0
                ? result.Output
                : throw Failed(bridge, result.Errors.Trim().TrimEnd('.'), "A bridged network needs root.");
        }
        catch (Win32Exception)
        {
            throw Failed(bridge, "the program ip cannot be started", "Install the package iproute2.");
        }
    }

    private static HoldfastException Failed(string bridge, string cause, string hint) =>
        new(ErrorKind.Invalid, "vm.bridge-failed", $"The VM cannot be connected to {bridge}: {cause}.", hint);
}
