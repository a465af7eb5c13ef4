namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ForgetSafetyTests : IAsyncLifetime
{
    private ScratchVault _scratch = null!;

    public async Task InitializeAsync()
    {
        _scratch = await ScratchVault.MakeAsync();
        foreach (var content in (string[])["one", "two"])
            await RunAsync(0, $"backup {_scratch.Write("data/file", content)} --tag monthly");
    }

    public Task DisposeAsync()
    {
        _scratch.Dispose();
        return Task.CompletedTask;
    }

    [Theory]
    [InlineData("--keep-tag montly --prune", 2, "[forget.removes-all]")]
    [InlineData("--keep-tag montly --dry-run", 2, "[forget.removes-all]")]
    [InlineData("--keep-tag montly --delay 1d", 2, "[forget.removes-all]")]
    [InlineData("--keep-tag montly --keep-last 1 --dry-run", 0, "'montly' matches no snapshot")]
    [InlineData("--keep-within=-1d --keep-last 1", 2, "--keep-within")]
    [InlineData("latest:/data", 2, "[snapshot.path-not-allowed]")]
    public async Task A_mistake_is_reported_and_changes_nothing(string arguments, int exit, string message)
    {
        var before = Files("");

        var ran = await RunAsync(exit, $"vault forget {arguments}");

        Assert.Contains(message, ran.Error, StringComparison.Ordinal);
        Assert.Equal(before, Files(""));
    }

    [Theory]
    [InlineData("forget")]
    [InlineData("repair snapshots --apply --forget")]
    public async Task A_damaged_snapshot_is_removed_only_by_id(string command)
    {
        var ids = Files("snapshots");
        var damaged = ids[0];
        File.Delete(_scratch[$"vault/snapshots/{damaged}"]);
        _scratch.Write($"vault/snapshots/{damaged}", "");

        var blocked = await RunAsync(4, "vault forget --keep-last 5");
        await RunAsync(4, "vault forget latest");
        await RunAsync(4, $"vault forget {damaged} --delay 1d");
        await RunAsync(0, $"vault forget {damaged} --dry-run");
        await RunAsync(0, $"vault repair snapshots {damaged} --forget");
        await RunAsync(4, $"vault repair snapshots {damaged} --apply");
        var unnamed = await RunAsync(4, "vault repair snapshots --apply --forget");
        Assert.Equal(ids, Files("snapshots"));
        var removal = await RunAsync(0, $"vault {command} {damaged[..8]}");
        await RunAsync(0, "vault forget --keep-last 5 --prune");

        Assert.Contains($"holdfast vault forget {damaged}", blocked.Error, StringComparison.Ordinal);
        Assert.Contains("Damaged snapshot files remain.", unnamed.Out, StringComparison.Ordinal);
        Assert.Contains(damaged, removal.Out, StringComparison.Ordinal);
        Assert.Equal(ids[1..], Files("snapshots"));
    }

    [Fact]
    public async Task Losing_the_snapshots_does_not_prune_their_data()
    {
        var packs = Files("data");
        Directory.Delete(_scratch["vault/snapshots"], recursive: true);

        await RunAsync(4, "vault prune");
        Directory.CreateDirectory(_scratch["vault/snapshots"]);
        var ran = await RunAsync(0, "vault forget --keep-last 1 --prune");

        Assert.Contains("not pruned", ran.Error, StringComparison.Ordinal);
        Assert.Equal(packs, Files("data"));
    }

    [Fact]
    public async Task A_lost_index_directory_can_be_rebuilt()
    {
        Directory.Delete(_scratch["vault/index"], recursive: true);

        var ran = await RunAsync(4, "vault forget --keep-last 1 --prune");
        await RunAsync(0, "vault repair index --apply");

        Assert.Contains("1 snapshot was forgotten", ran.Out, StringComparison.Ordinal);
        await RunAsync(0, "vault check --read-data");
    }

    [Fact]
    public async Task A_dry_run_of_undo_changes_nothing()
    {
        await RunAsync(0, "vault forget latest --delay 1d");
        var before = Files("");

        var ran = await RunAsync(0, "vault forget --undo --dry-run");

        Assert.Contains("would be recovered", ran.Out, StringComparison.Ordinal);
        Assert.Equal(before, Files(""));
    }

    [Fact]
    public async Task The_trash_is_emptied_early_after_a_preview_that_changes_nothing()
    {
        await RunAsync(0, "vault forget --keep-last 1 --delay 7d --prune");
        var (before, packs) = (Files(""), Files("data"));

        var preview = await RunAsync(0, "vault empty-trash --dry-run");
        Assert.Contains("would delete 1 snapshot", preview.Out, StringComparison.Ordinal);
        Assert.Equal(before, Files(""));
        await RunAsync(0, "vault empty-trash --max-unused 0");

        Assert.Single(Files("snapshots"));
        Assert.NotEmpty(packs.Except(Files("data")));
        await RunAsync(0, "vault check --read-data");
    }

    [Fact]
    public async Task Latest_is_not_forgotten_if_it_is_not_the_newest()
    {
        await RunAsync(0, $"backup {_scratch["data/file"]} --time 2099-01-01");
        var before = Files("");

        await RunAsync(4, "vault forget latest");

        Assert.Equal(before, Files(""));
    }

    private string[] Files(string directory) =>
        [
            .. new DirectoryInfo(_scratch[$"vault/{directory}"])
                .GetFiles("*", SearchOption.AllDirectories)
                .Select(file => file.Name)
                .Order(),
        ];

    private async Task<Ran> RunAsync(int exit, string command)
    {
        var ran = await _scratch.RunAsync(command.Split(' '));
        Assert.True(ran.Exit == exit, $"{command}: exit {ran.Exit}\n{ran.Out}{ran.Error}");
        return ran;
    }
}
