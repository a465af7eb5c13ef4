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
    public void Each_database_server_outside_roles_is_found_once_and_named_by_its_files()
    {
        var postgres = AddData("c", "PG_VERSION", "global/pg_control");
        AddProcess("self", "holdfast", "/");
        AddProcess("10", "postgres", postgres);
        AddProcess("11", "postgres", postgres, parent: "10");
        AddProcess("12", "postgres", AddData("role", "PG_VERSION", "global/pg_control"), namespaces: 2);
        AddProcess("13", "mysqld", AddData("a", "mysql/db.frm", "aria_log_control", "auto.cnf"));
        AddProcess("14", "mysqld", AddData("b", "mysql/slow_log.CSV", "mysql.ibd"));
        AddProcess("15", "psql", postgres);
        _root.CreateSubdirectory("16");

        Assert.Equal(
            [new RunningDatabase("mariadb", _root["a"]), new("mysql", _root["b"]), new("postgresql", postgres)],
            RunningDatabases.Find(_root.Path)
        );
    }

    [Theory]
    [InlineData("copy/holdfast-unfinished/data")]
    [InlineData("holdfast-scratch-1f/data")]
    public void A_temporary_server_is_not_listed(string data)
    {
        AddProcess("self", "holdfast", "/");
        AddProcess("10", "postgres", AddData(data, "PG_VERSION", "global/pg_control"));

        Assert.Empty(RunningDatabases.Find(_root.Path));
    }

    [Theory]
    [InlineData("conmon", "-c 1f -n shop")]
    [InlineData("systemd-nspawn", "--boot --machine=shop")]
    [InlineData("containerd-shim", "-id 1f")]
    public void A_server_in_a_container_has_its_name_and_the_path_on_the_host(string monitor, string arguments)
    {
        AddProcess("self", "holdfast", "/");
        AddProcess("10", monitor, "/");
        AddProcess("11", "postgres", AddData("inside/pg", "PG_VERSION", "global/pg_control"), "10", namespaces: 2);
        var docker = _root.CreateSubdirectory("containers/1f").FullName;
        if (monitor == "containerd-shim")
            File.WriteAllText($"{docker}/config.v2.json", """{"Name": "/shop"}""");
        File.WriteAllText(_root["10/cmdline"], arguments.Replace(' ', '\0'));
        File.AppendAllText(_root["self/mountinfo"], "2 1 8:2 / /srv rw - xfs /dev/sda2 rw");
        File.WriteAllText(
            _root["11/mountinfo"],
            $"""
            5 4 0:50 / / rw - overlay overlay rw
            6 5 8:2 /volumes/shop {_root["inside"]} rw - xfs /dev/sda2 rw
            7 5 8:1 {docker}/hostname /etc/hostname rw - ext4 /dev/sda1 rw
            """
        );

        Assert.Equal([new("postgresql", "/srv/volumes/shop/pg", "shop")], RunningDatabases.Find(_root.Path));
    }

    private string AddData(string name, params string[] files)
    {
        foreach (var file in files.Select(file => _root[$"{name}/{file}"]))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, "");
        }

        return _root[name];
    }

    private void AddProcess(string id, string name, string directory, string parent = "0", int namespaces = 1)
    {
        var process = _root.CreateSubdirectory($"{id}/ns").Parent!.FullName;
        File.WriteAllText(Path.Join(process, "comm"), name + "\n");
        File.WriteAllText(Path.Join(process, "stat"), $"{id} ({name}) S {parent} 0");
        File.WriteAllText(Path.Join(process, "mountinfo"), "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n");
        File.CreateSymbolicLink(Path.Join(process, "cwd"), directory);
        File.CreateSymbolicLink(Path.Join(process, "root"), "/");
        File.CreateSymbolicLink(Path.Join(process, "ns/pid"), $"pid:[{namespaces}]");
        File.CreateSymbolicLink(Path.Join(process, "ns/mnt"), $"mnt:[{namespaces}]");
    }

    private static Task<DirectoryListing> ListAsync(string path, string? user = null) =>
        DirectoryLister.ListAsync(path, user, TimeProvider.System, CancellationToken.None);

    private static async Task<string> RefusalAsync(string path, string? user = null) =>
        (await Assert.ThrowsAsync<HoldfastException>(() => ListAsync(path, user))).Code;
}
