using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Vms;

namespace Holdfast.Cli.VirtualMachines;

/// <summary><c>holdfast vm resize</c></summary>
internal static class VmResizeCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        var size = new Option<string>("--size")
        {
            Description = "The new total size, such as 40G. A disk cannot shrink.",
            HelpName = "SIZE",
            Required = true,
        };
        var disk = Arguments.Text("--disk", "The disk, as the role names it. Required if there are several.", "PATH");
        return new Verb(
            "resize",
            "Grow a disk of a role's running virtual machine.",
            "holdfast vm resize shop --size 40G",
            "holdfast vm resize shop --disk /srv/vms/shop-data.raw --size 2T"
        )
        {
            role,
            size,
            disk,
        }.Does(
            async (run, stop) =>
            {
                var request = new VmResizeRequest(ParseSize(run.Get(size)), run.Get(disk));
                run.Report.Done(await run.Agent.CallAsync(VmApi.Resize.At(run.Get(role)), request, stop));
            }
        );
    }

    // In qemu-img, a sign makes the size relative.
    private static long ParseSize(string text) =>
        text is not ['+' or '-', ..] && ByteSize.TryParse(text, out var bytes)
            ? bytes
            : throw new UsageException(
                "invalid",
                $"--size is '{text}', which is not a size.",
                "Give the new total size, such as 40G."
            );
}
