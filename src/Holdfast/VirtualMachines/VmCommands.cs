using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.VirtualMachines;

internal static class VmCommands
{
    public static VerbGroup Create() =>
        new(
            "vm",
            "Start a virtual machine from a snapshot, or verify that it boots.",
            "holdfast vm start latest --state /srv/recovery/shop",
            "holdfast vm verify latest --screenshot boot.png"
        )
        {
            VmStartCommand.Create(),
            VmVerifyCommand.Create(),
        };
}
