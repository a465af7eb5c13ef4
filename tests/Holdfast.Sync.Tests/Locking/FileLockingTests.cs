using Holdfast.Sync.Model;

namespace Holdfast.Sync.Tests.Locking;

[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class FileLockingTests
{
    [LockingFact]
    public async Task A_copy_cannot_be_written_until_the_change_has_arrived()
    {
        await using var sites = new LockedSites();
        await sites.StartAsync();

        var writer = await sites.OpenAsync("a/doc");

        var held = Assert.Single(sites.Coordinator.List());
        Assert.Equal(("a", writer!.Id, "0"), (held.Endpoint, held.ProcessId, held.User));
        Assert.NotNull(sites.Scratch.TryRun("echo lost > b/doc"));
        sites.Scratch.Run("test $(cat b/doc) = old; echo more >> a/doc");
        sites.Scratch.Run("mkdir alias; mount --bind b alias");
        Assert.Null(await sites.OpenAsync("alias/doc"));

        writer.Signal(ProcessSignal.Kill);
        await sites.UntilLocksAsync("a/doc Syncing");
        Assert.Null(await sites.OpenAsync("b/doc"));

        await sites.SyncAsync();
        await Wait.UntilAsync(async () => await sites.OpenAsync("b/doc") is not null, "the release");
        Assert.Equal("old\nnew\nmore\nnew\n", await File.ReadAllTextAsync(sites.Scratch["b/doc"]));
        Assert.Equal("b/doc Open", sites.Locks);
    }

    [LockingFact]
    public async Task A_locked_file_can_be_read_while_a_writer_retries_without_a_pause()
    {
        await using var sites = new LockedSites();
        await sites.StartAsync();
        await sites.OpenAsync("a/doc");

        using var retrying = sites.Scratch.Start(
            "exec 2> /dev/null; true >> b/doc || echo; until true >> b/doc; do :; done"
        );
        await retrying.ReadLineAsync();

        sites.Scratch.Run("for _ in {1..10}; do test $(cat b/doc) = old; done");
        Assert.False(retrying.HasExited);
        Assert.Equal("a/doc Open", sites.Locks);
    }

    [LockingFact]
    public async Task Of_two_simultaneous_opens_exactly_one_succeeds()
    {
        await using var sites = new LockedSites();
        sites.Scratch.Run("for i in {0..19}; do echo old > a/$i; done");
        await sites.StartAsync();

        // Both shells wait for a line, so that their opens are only microseconds apart.
        using var a = sites.Scratch.Start(Script("a"));
        using var b = sites.Scratch.Start(Script("b"));
        for (var i = 0; i < 20; i++)
        {
            await Task.WhenAll(a.Input.WriteLineAsync($"{i}"), b.Input.WriteLineAsync($"{i}"));
            var results = (await a.ReadLineAsync(), await b.ReadLineAsync());
            Assert.True(results is ("open", "denied") or ("denied", "open"), $"File {i}: {results}");
        }

        static string Script(string site) =>
            $"while read -r i; do if exec {{fd}}>> {site}/$i; then echo open; else echo denied; fi; done";
    }

    [LockingFact]
    public async Task Locks_cover_earlier_writers_new_directories_and_renames_but_not_excluded_files()
    {
        await using var sites = new LockedSites();
        await sites.StartAsync(() => sites.OpenAsync("a/doc"));
        await sites.UntilLocksAsync("a/doc Open");

        sites.Scratch.Run("mkdir -p b/new/deep");
        Assert.NotNull(await sites.OpenAsync("b/new/deep/file"));
        Assert.NotNull(await sites.OpenAsync("a/site.log"));
        Assert.NotNull(await sites.OpenAsync("b/site.log"));
        sites.Scratch.Run("mv a/doc a/renamed");

        await sites.UntilLocksAsync("a/doc Open, b/new/deep/file Open, a/renamed Open");
    }

    [LockingFact]
    public async Task A_broken_lock_frees_the_copies_and_is_not_taken_again_by_its_writer()
    {
        await using var sites = new LockedSites();
        await sites.StartAsync();
        await sites.OpenAsync("a/doc");

        Assert.Equal(1, sites.Coordinator.Break(SyncPath.Parse("doc")));

        await Wait.UntilAsync(async () => await sites.OpenAsync("b/doc") is not null, "the break");
        sites.Scratch.Run("cat a/doc b/doc");
        Assert.Equal("b/doc Open", sites.Locks);
    }

    [LockingFact]
    public async Task Locks_survive_a_failover_and_expire_in_a_long_partition()
    {
        await using var sites = new LockedSites();
        sites.Scratch.Run("echo old > a/free");
        await sites.StartAsync();
        await sites.OpenAsync("a/doc");
        await sites.UntilToldAsync("b", "doc");

        // Without a coordinator, a known lock holds, and any other file opens after the time limit.
        await sites.FailOverAsync();
        Assert.Null(await sites.OpenAsync("b/doc"));
        var opening = sites.OpenAsync("b/free");
        await Wait.UntilAsync(
            () =>
            {
                sites.Skip(LockedSites.Timing.AnswerTimeout / 10);
                return opening.IsCompleted;
            },
            "the open"
        );
        Assert.NotNull(await opening);

        // The new coordinator learns of a's lock from b.
        await sites.ConnectAsync("b");
        await sites.UntilLocksAsync("a/doc Open, b/free Open");
        Assert.Null(await sites.OpenAsync("b/doc"));

        sites.Skip(LockedSites.Timing.Expiry);
        await Wait.UntilAsync(async () => await sites.OpenAsync("b/doc") is not null, "the expiry");

        // Both writers keep their locks when the partition ends.
        await sites.ConnectAsync("a");
        await sites.UntilLocksAsync("a/doc Open, b/doc Open, b/free Open");
    }
}
