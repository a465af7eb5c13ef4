using System.Text.Json.Nodes;
using Holdfast.Protection.Tests.Machines;

namespace Holdfast.Cli.Tests.FileBackups;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class DroppedDataTests : IAsyncLifetime
{
    private ScratchVault _vault = null!;
    private bool _isMounted;

    private string Below => _vault["data/below"];

    public async Task InitializeAsync()
    {
        _vault = await ScratchVault.MakeAsync();
        _vault.Write("data/readme", "kept");
        Directory.CreateDirectory(Below);
    }

    public Task DisposeAsync()
    {
        if (_isMounted)
            Unmount();
        _vault.Dispose();
        return Task.CompletedTask;
    }

    [RootTheory]
    [InlineData("mount it")]
    [InlineData("exclude it")]
    [InlineData("remove the mount point")]
    [InlineData("accept it")]
    public async Task A_lost_mount_keeps_its_last_snapshot_until_somebody_decides(string decision)
    {
        MountDisk();
        _vault.Write("data/below/invoice", "42");
        await BackUpAsync();
        var last = await BackUpAsync();
        Unmount();
        Directory.CreateDirectory($"{Below}/logs"); // As a service does when it starts.

        await BackUpAsync(exit: 4, says: $"{Below} is no longer mounted");
        var newest = await BackUpAsync(exit: 4, says: last[..8]);
        Assert.Equal([last, newest], await KeepLastAsync());

        if (decision == "mount it")
            MountDisk();
        if (decision == "remove the mount point")
            Directory.Delete(Below, recursive: true);
        string[] exclude = decision == "exclude it" ? ["--exclude", Below] : [];
        await BackUpAsync(options: decision == "accept it" ? ["--accept-change"] : exclude);
        newest = await BackUpAsync(options: exclude);
        Assert.Equal([newest], await KeepLastAsync());
    }

    [RootTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_inner_mount_stays_lost_when_only_the_outer_one_returns(bool isLostFirst)
    {
        MountDisk();
        var inner = Directory.CreateDirectory($"{Below}/inner").FullName;
        LoopVolume.Run("mkfs.ext4", "-q", _vault["second"], "8M");
        LoopVolume.Run("mount", "-o", "loop", _vault["second"], inner);
        _vault.Write("data/below/letter", "a");
        _vault.Write("data/below/inner/invoice", "42");
        var last = await BackUpAsync();
        LoopVolume.UnmountWhenIdle(inner);
        if (isLostFirst)
            await BackUpAsync(exit: 4);
        Unmount();
        await BackUpAsync(exit: 4);
        MountDisk();

        await BackUpAsync(exit: 4, says: $"{inner} is no longer mounted");

        Assert.Contains(last, await KeepLastAsync());
    }

    [RootTheory]
    [InlineData("a tmpfs")]
    [InlineData("a disk without files")]
    [InlineData("a disk whose files moved to its mount point")]
    public async Task These_mounts_may_go(string mount)
    {
        if (mount == "a tmpfs")
            Mount("-t", "tmpfs", "tmpfs");
        else
            MountDisk();
        if (mount != "a disk without files")
            _vault.Write("data/below/invoice", "42");
        await BackUpAsync();
        Unmount();
        if (mount.Contains("moved"))
            _vault.Write("data/below/invoice", "42");

        var newest = await BackUpAsync();

        Assert.Equal([newest], await KeepLastAsync());
    }

    [Theory]
    [InlineData("--exclude-larger-than", "1k", "data/below/invoice")]
    [InlineData("--exclude-if-present", ".nobackup", "data/below/.nobackup")]
    public async Task Data_that_an_unchanged_rule_begins_to_skip_keeps_one_snapshot(
        string rule,
        string value,
        string file
    )
    {
        _vault.Write("data/below/invoice", "42");
        var last = await BackUpAsync(options: [rule, value]);
        _vault.Write(file, new string('x', 2000));

        await BackUpAsync(says: "is now skipped", options: [rule, value]);
        var newest = await BackUpAsync(says: last[..8], options: [rule, value]);
        Assert.Equal([last, newest], await KeepLastAsync());

        newest = await BackUpAsync(options: [rule, value, "--accept-change"]);
        Assert.Equal([newest], await KeepLastAsync());
    }

    [Theory]
    [InlineData("deleted")]
    [InlineData("skipped by a new rule")]
    [InlineData("too large from the start")]
    public async Task These_changes_are_ordinary(string change)
    {
        string[] rule = ["--exclude-larger-than", "1k"];
        var file = _vault.Write("data/below/invoice", new string('x', 2000));
        await BackUpAsync(options: change == "too large from the start" ? rule : []);
        if (change == "deleted")
            File.Delete(file);

        var newest = await BackUpAsync(options: rule);

        Assert.Equal([newest], await KeepLastAsync());
    }

    [Fact]
    public async Task An_unset_variable_in_an_exclude_file_does_not_widen_its_pattern()
    {
        _vault.Write("data/firmware.BIN", "kept");
        _vault.Write("data/$HOLDFAST_UNSET.BIN/old", "skipped");
        var patterns = _vault.Write("excludes", "*$HOLDFAST_UNSET.BIN\n");

        await BackUpAsync(options: ["--exclude-file", patterns]);

        var saved = _vault.Restic("ls", "latest");
        Assert.Contains("firmware.BIN", saved);
        Assert.DoesNotContain("UNSET", saved);
    }

    private void MountDisk()
    {
        if (!File.Exists(_vault["disk"]))
            LoopVolume.Run("mkfs.ext4", "-q", _vault["disk"], "8M");
        Mount("-o", "loop", _vault["disk"]);
    }

    private void Mount(params string[] arguments)
    {
        LoopVolume.Run("mount", [.. arguments, Below]);
        _isMounted = true;
    }

    private void Unmount()
    {
        LoopVolume.UnmountWhenIdle(Below);
        _isMounted = false;
    }

    private async Task<string> BackUpAsync(int exit = 0, string says = "", string[]? options = null)
    {
        var ran = await _vault.RunAsync(["backup", _vault["data"], .. options ?? []]);
        Assert.True(ran.Exit == exit && (ran.Out + ran.Error).Contains(says), ran.ToString());
        return (await ListAsync())[^1];
    }

    private async Task<List<string>> KeepLastAsync()
    {
        var ran = await _vault.RunAsync("vault", "forget", "--keep-last", "1", "--yes");
        Assert.True(ran.Exit == 0, ran.ToString());
        return await ListAsync();
    }

    private async Task<List<string>> ListAsync() =>
        [
            .. JsonNode
                .Parse((await _vault.RunAsync("snapshots", "--json")).Out)!
                .AsArray()
                .Select(one => $"{one!["id"]}"),
        ];
}
