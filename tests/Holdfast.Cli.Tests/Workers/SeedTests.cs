using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;

namespace Holdfast.Cli.Tests.Workers;

/// <summary>Seeds of a vault that jobs of a cluster wrote: three nodes and two shared volumes, which were all on node 1 at first.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class SeedTests : IAsyncLifetime
{
    private readonly WorkerFolder _folder = new();
    private readonly HashSet<string> _onNode1 = ["films/disk", "music/disk"];
    private int _run;

    public Task InitializeAsync() => _folder.InitializeAsync();

    public Task DisposeAsync() => _folder.DisposeAsync();

    [Fact]
    [Tier(Tier.Integration)]
    [Slow]
    public async Task A_seed_of_a_cluster_with_shared_volumes_works_and_an_incomplete_one_is_refused_with_what_is_missing()
    {
        await BackUpAsync("etc-1", "node1", "etc-1");
        await BackUpAsync("films", "node1", "films");
        var early = await SeedAsync("early", "--node", "node1", "--node", "node2", "--node", "node3");
        Assert.Equal(4, early.Exit);
        Assert.Contains("node node2 has no full backup; node node3 has no full backup; shared volume music/disk has no full backup.", early.Error, StringComparison.Ordinal);
        Assert.False(Directory.EnumerateFiles(_folder.In("early") + "/snapshots").Any());

        await BackUpAsync("etc-2", "node2", "etc-2");
        await BackUpAsync("etc-3", "node3", "etc-3");
        await BackUpAsync("music", "node1", "music");
        _onNode1.Remove("music/disk"); // It moves to node 2, whose backups go on with its chain.
        var moved = await BackUpAsync("music", "node2", "music");
        var seeded = await SeedAsync("seed");

        Assert.True(seeded.Exit == 0, seeded.Error);
        Assert.Equal(6, Directory.GetFiles(_folder.In("seed") + "/snapshots").Length);
        var restored = await CommandLineRun.OfAsync(["restore", "latest", "--host", "music", "--target", _folder.In("restored"), "--vault", _folder.In("seed"), "--password-file", _folder.PasswordFile]);
        Assert.True(restored.Exit == 0, restored.Error);
        Assert.Equal("music", await File.ReadAllTextAsync(_folder.In("restored") + _folder.In("music") + "/file"));
        // A node that only went on with the chain of a volume has nothing of its own there, and keeps no seed from being complete.
        await BackUpAsync("films", "node4", "films");
        Assert.Equal(0, (await SeedAsync("seed")).Exit);

        // What says so survives restic's changes of tags.
        await _folder.ResticAsync("tag", "--set", "kept", moved);
        using var tagged = JsonDocument.Parse(await _folder.ResticAsync("snapshots", "--json", "--tag", "kept"));
        Assert.Contains("hf:volume=music%2Fdisk", tagged.RootElement[0].GetProperty("excludes").EnumerateArray().Select(entry => entry.GetString()));
    }

    [Fact]
    [Slow]
    public async Task A_copy_says_how_far_it_is_to_who_watches_and_to_the_job_that_it_is_the_work_of()
    {
        await BackUpAsync("films", "node1", "films");
        await BackUpAsync("music", "node1", "music");
        // The first tick is due at once, so even the quickest copy shows its progress.
        string[] copy = ["vault", "copy", "--from-vault", _folder.Vault, "--from-password-file", _folder.PasswordFile, "--password-file", _folder.PasswordFile, "--vault"];
        foreach (var target in (string[])["one", "two"]) Assert.Equal(0, (await CommandLineRun.OfAsync(["vault", "init", "--vault", _folder.In(target), "--password-file", _folder.PasswordFile])).Exit);

        var watched = await CommandLineRun.OfAsync([.. copy, _folder.In("one")], outIsTerminal: true, time: new HastyTime(), width: 160);
        var inJob = await CommandLineRun.OfAsync([.. copy, _folder.In("two")], time: new HastyTime(), environment: name => name == "HOLDFAST_ATTEMPT" ? "1" : null);

        Assert.Contains(" of 2", watched.Out, StringComparison.Ordinal);
        var line = inJob.Lines.First(each => each.StartsWith("##holdfast progress ", StringComparison.Ordinal));
        Assert.Matches("^##holdfast progress [0-9]+ ([0-9]+|-) snapshot [12] of 2$", line);
        Assert.Equal("2 snapshots were copied.", inJob.Lines[^1]);
    }

    [Fact]
    public async Task A_job_makes_a_full_backup_when_it_is_told_to_and_when_the_last_is_too_old()
    {
        await BackUpAsync("films", "node1", "films");
        Assert.Equal("incremental", await TypeAsync(await BackUpAsync("films", "node2", "films")));
        Assert.Equal("full", await TypeAsync(await BackUpAsync("films", "node2", "films", ("type", "full"))));
        Assert.Equal("incremental", await TypeAsync(await BackUpAsync("films", "node2", "films", ("full-every", "3650d"))));
        Assert.Equal("full", await TypeAsync(await BackUpAsync("films", "node2", "films", ("full-every", "1s"))));
    }

    /// <summary>Backs a folder up as the job of a node does; the shared volumes are mounted on the folders of their names.</summary>
    private async Task<string> BackUpAsync(string job, string node, string source, params (string Name, string Value)[] more)
    {
        var folder = Directory.CreateDirectory(_folder.In(source)).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "file"), source);
        string[] here = node == "node1" ? [.. _onNode1] : source is "films" or "music" ? [$"{source}/disk"] : [];
        var run = new JobOfTest(job, _folder.Properties([("paths", PropertyValue.Of([folder])), .. more.Select(each => (each.Name, PropertyValue.Of(each.Value)))]));
        var assignment = run.Begin(node, 1, run: $"run-{++_run}").Assignment with
        {
            Due = TimeProvider.System.GetUtcNow().AddMinutes(1), Attached = [.. here.Select(volume => new AttachedVolume(volume, _folder.In(volume.Split('/')[0]), "/dev/none"))],
        };
        var result = await new WorkerInProcess("backup", assignment, name => new WorkerAnswer(name, Granted: true)).ResultAsync();
        Assert.True(result.Completed, result.Reason);
        return result.Snapshot!;
    }

    private async Task<Ran> SeedAsync(string target, params string[] more)
    {
        if (!Directory.Exists(_folder.In(target))) Assert.Equal(0, (await CommandLineRun.OfAsync(["vault", "init", "--vault", _folder.In(target), "--password-file", _folder.PasswordFile])).Exit);
        return await CommandLineRun.OfAsync(["vault", "seed", "--from-vault", _folder.Vault, "--from-password-file", _folder.PasswordFile, "--vault", _folder.In(target), "--password-file", _folder.PasswordFile, .. more]);
    }

    /// <summary>A clock whose timers are due at once.</summary>
    private sealed class HastyTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (period != Timeout.InfiniteTimeSpan) callback(state);
            return System.CreateTimer(callback, state, dueTime, period);
        }
    }

    private async Task<string?> TypeAsync(string snapshot)
    {
        using var listed = JsonDocument.Parse((await CommandLineRun.OfAsync(["snapshots", snapshot, "--json", "--vault", _folder.Vault, "--password-file", _folder.PasswordFile])).Out);
        return listed.RootElement[0].GetProperty("type").GetString();
    }
}
