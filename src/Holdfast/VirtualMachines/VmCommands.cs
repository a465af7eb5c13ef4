using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.VirtualMachines;

internal static class VmCommands
{
    public static VerbGroup Create() =>
        new(
            "vm",
            "Reach the virtual machine of a role, or boot one from a snapshot.",
            "holdfast vm console shop",
            "holdfast vm start latest --state /srv/recovery/shop",
            "holdfast vm verify latest --screenshot boot.png"
        )
        {
            VmShowCommand.Create(),
            VmConsoleCommand.Create(),
            VmResizeCommand.Create(),
            VmStartCommand.Create(),
            VmVerifyCommand.Create(),
        };
}
