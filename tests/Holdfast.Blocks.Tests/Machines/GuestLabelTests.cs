using Holdfast.Blocks.Machines;

namespace Holdfast.Blocks.Tests.Machines;

[Tier(Tier.Integration), Area(Area.Images)]
public sealed class GuestLabelTests
{
    [Theory]
    [InlineData("SELINUX=enforcing\nSELINUXTYPE=targeted\n", true)]
    [InlineData("# SELINUX=disabled\r\nSELINUX=permissive\r\n", true)]
    [InlineData("SELINUX=disabled\n", false)]
    [InlineData(null, false)]
    public void A_machine_with_SELinux_is_relabelled(string? config, bool isRelabelled) =>
        Assert.Equal(isRelabelled, GuestFiles.UsesSelinux(config));

    [RootFact]
    public void The_request_is_a_file_and_the_label_of_the_root()
    {
        using var root = new TempDirectory();

        GuestFiles.RequestLabels(root.Path);

        Assert.True(File.Exists(root[".autorelabel"]));
        Assert.Contains("root_t", TestProcess.Run("getfattr", "-n", "security.selinux", root.Path).Output);
    }
}
