using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.VirtualMachines;

internal static class VmCommands
{
    public static VerbGroup Create() =>
        new("vm", "Start a virtual machine from a snapshot.") { VmStartCommand.Create(), VmVerifyCommand.Create() };
}
