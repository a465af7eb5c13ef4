using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Vms;

namespace Holdfast.Cli.VirtualMachines;

/// <summary><c>holdfast vm show</c></summary>
internal static class VmShowCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        return new Verb(
            "show",
            "Show the state, disks and addresses of a role's running virtual machine.",
            "holdfast vm show shop"
        )
        {
            role,
        }.Does((run, stop) => run.ShowAsync(VmApi.Get.At(run.Get(role)), vm => Draw(run.Report, vm), stop));
    }

    private static void Draw(Report report, VmStatus vm)
    {
        report.Line($"The guest of {vm.Role} is {vm.State} on {vm.Node}. Guest agent: {vm.GuestAgent}.");
        var disks = new TextTable("SIZE", "FORMAT", "DISK");
        foreach (var disk in vm.Disks)
            disks.Row(ByteSize.Describe(disk.SizeBytes), disk.Format, disk.Path);
        Write(disks);
        if (vm.Addresses.Count == 0)
            return;

        var addresses = new TextTable("ADDRESS", "INTERFACE");
        foreach (var address in vm.Addresses)
            addresses.Row(address.Address, address.Interface);
        Write(addresses);

        void Write(TextTable table)
        {
            report.Line();
            table.Write(report.Out, report.Palette, report.Width);
        }
    }
}
