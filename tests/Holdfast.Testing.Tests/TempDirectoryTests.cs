namespace Holdfast.Testing.Tests;

[Tier(Tier.Integration), Area(Area.Tooling)]
public sealed class TempDirectoryTests
{
    [Fact]
    public void Read_only_directories_and_invalid_names_are_deleted()
    {
        using var directory = new TempDirectory();
        const string Script = """cd "$0"; mkdir sub; touch "sub/$(printf '\377')"; chmod 500 sub""";
        TestProcess.Run("sh", "-ec", Script, directory.Path).Succeeded();

        directory.Dispose();

        Assert.False(Directory.Exists(directory.Path));
    }

    [RootFact]
    public void Files_behind_a_bind_mount_are_kept()
    {
        using var source = new TempDirectory();
        using var directory = new TempDirectory();
        File.WriteAllText(source["file"], "kept");
        Directory.CreateDirectory(directory["mount point"]);
        TestProcess.Run("mount", "--bind", source.Path, directory["mount point"]).Succeeded();

        directory.Dispose();

        Assert.False(Directory.Exists(directory.Path));
        Assert.Equal("kept", File.ReadAllText(source["file"]));
    }
}
