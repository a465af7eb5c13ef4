using Holdfast.Agent.Looks;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Tests.Looks;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class MachineContentsTests : IDisposable
{
    private readonly TempDirectory _root = new("hf-contents");

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Only_directories_are_listed_and_only_up_to_the_limit()
    {
        _root.CreateSubdirectory("two\nlines");
        var many = _root.CreateSubdirectory("-many");
        await File.WriteAllTextAsync(Path.Join(_root.Path, "file"), "");
        for (var number = 0; number <= DirectoryListing.Limit; number++)
            many.CreateSubdirectory($"d{number}");

        var (few, capped) = (await ListAsync(_root.Path), await ListAsync(many.FullName));

        Assert.Equal(["-many", "two\nlines"], few.Directories);
        Assert.Equal(
            (false, true, DirectoryListing.Limit),
            (few.Truncated, capped.Truncated, capped.Directories.Count)
        );
    }

    [Fact]
    public async Task A_relative_path_a_missing_directory_and_another_accounts_directory_are_refused()
    {
        Assert.Equal("directory.invalid", await RefusalAsync("-delete"));
        Assert.Equal("directory.unreadable", await RefusalAsync(Path.Join(_root.Path, "missing")));
        Assert.Equal(
            Environment.IsPrivilegedProcess ? "directory.unreadable" : "directory.invalid",
            await RefusalAsync(_root.Path, "nobody")
        );
    }

    [Theory]
    [InlineData("missing", 2)]
    [InlineData("file", 20)]
    public async Task A_path_that_is_no_directory_is_refused_with_its_errno(string name, int errno)
    {
        await File.WriteAllTextAsync(_root["file"], "");

        var error = await Assert.ThrowsAsync<HoldfastException>(() => ListAsync(_root[name], null));

        Assert.Equal(errno, error.Details?.Errno);
    }

    [Fact]
    public void Each_database_server_outside_roles_and_containers_is_found_once()
    {
        AddProcess("self", "holdfast", "/", "pid:[1]");
        AddProcess("10", "postgres", "/var/lib/postgresql/15/main", "pid:[1]");
        AddProcess("11", "postgres", "/var/lib/postgresql/15/main", "pid:[1]");
        AddProcess("12", "postgres", "/srv/role", "pid:[2]");
        AddProcess("13", "mariadbd", "/var/lib/mysql", "pid:[1]");
        AddProcess("14", "psql", "/root", "pid:[1]");
        _root.CreateSubdirectory("15");

        Assert.Equal(
            [new RunningDatabase("mariadb", "/var/lib/mysql"), new("postgresql", "/var/lib/postgresql/15/main")],
            RunningDatabases.Find(_root.Path)
        );
    }

    private void AddProcess(string id, string name, string directory, string pidNamespace)
    {
        var process = _root.CreateSubdirectory($"{id}/ns").Parent!.FullName;
        File.WriteAllText(Path.Join(process, "comm"), name + "\n");
        File.CreateSymbolicLink(Path.Join(process, "cwd"), directory);
        File.CreateSymbolicLink(Path.Join(process, "ns/pid"), pidNamespace);
    }

    private static Task<DirectoryListing> ListAsync(string path, string? user = null) =>
        DirectoryLister.ListAsync(path, user, TimeProvider.System, CancellationToken.None);

    private static async Task<string> RefusalAsync(string path, string? user = null) =>
        (await Assert.ThrowsAsync<HoldfastException>(() => ListAsync(path, user))).Code;
}
