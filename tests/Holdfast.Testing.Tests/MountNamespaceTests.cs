namespace Holdfast.Testing.Tests;

[Tier(Tier.Integration), Area(Area.Tooling)]
public sealed class MountNamespaceTests
{
    [RootFact]
    public void Its_mounts_are_visible_only_through_it()
    {
        using var directory = new TempDirectory();
        using var mounts = new MountNamespace();
        TestProcess.Run(mounts.Command("mount", "-t", "tmpfs", "test", directory.Path)).Succeeded();

        File.WriteAllText(mounts.Resolve(directory["file"]), "inside");

        Assert.Equal("inside", TestProcess.Run(mounts.Command("cat", directory["file"])).Succeeded());
        Assert.False(File.Exists(directory["file"]));
    }

    [RootFact]
    public void It_does_not_keep_the_mounts_of_other_tests()
    {
        using var other = new TempDirectory();
        TestProcess.Run("mount", "-t", "tmpfs", "test", other.Path).Succeeded();
        File.WriteAllText(other["file"], "outside");

        using var mounts = new MountNamespace();

        Assert.False(File.Exists(mounts.Resolve(other["file"])));
        Assert.True(File.Exists(other["file"]));
    }
}
