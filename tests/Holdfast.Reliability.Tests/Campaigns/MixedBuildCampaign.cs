using System.Collections.Concurrent;
using System.Diagnostics;
using Holdfast.Reliability.Tests.Programs;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Tests.Support;
using Xunit.Abstractions;

namespace Holdfast.Reliability.Tests.Campaigns;

/// <summary>Runs this build, a release and restic on one vault at once, and kills each command step by step.</summary>
/// <remarks>
/// A step is a request that writes or deletes. Each time a program's command is killed, it gets one step further than
/// the last time. Once it has finished instead, it starts again at the first step.
/// </remarks>
internal sealed class MixedBuildCampaign(int seed, ITestOutputHelper output) : IDisposable
{
    private const string Restic = "/usr/local/lib/holdfast-tests/fleet/bin/restic";
    private const int ResticLocked = 11;
    private const string Host = "files";
    private const int Kept = 2;

    private static readonly string Current = Path.Join(Repository.Root, "dist/holdfast");
    private static readonly string Released = LastRelease.Program;

    private readonly TempDirectory _scratch = new();
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, string> _digestsByTag = [];
    private readonly List<WalSegment> _segments = [];
    private readonly ConcurrentDictionary<(string Program, string Command), int> _steps = [];
    private ServerProgram? _server;
    private StepProxy[] _proxies = [];
    private int _kills;

    public int Kills => _kills;

    private VaultFolder Vault => new(_scratch["vaults/main"]);

    private string[] StoreWal => ["database", "log", "orders", "--spool", _scratch["spool"]];

    public async Task PrepareAsync()
    {
        foreach (var directory in (string[])["vaults", "source", "spool"])
            Directory.CreateDirectory(_scratch[directory]);
        await Vault.InitAsync();
        _server = new(_scratch["vaults"]);
        await _server.StartAsync();
        var port = new Uri(_server.Url("main")["rest:".Length..]).Port;
        _proxies = [.. Enumerable.Range(0, 6).Select(_ => new StepProxy(port))];
        await SucceedAsync(Current, NextBackup());
    }

    public async Task RoundAsync()
    {
        if (_segments.Count % 5 == 0)
            await AgeWalAsync();
        var before = await FileSnapshotsAsync();
        var segment = new WalSegment(_segments.Count + 1);
        _segments.Add(segment);
        await File.WriteAllBytesAsync(Path.Join(_scratch["spool"], segment.Name), segment.Content());
        using var target = new TempDirectory();

        string[] any = [Current, Current, Released, Restic];
        var backup = DisturbAsync(_proxies[0], any, NextBackup());
        var restore = DisturbAsync(_proxies[1], any, ["restore", before[^1].Id, "--target", target.Path]);
        await Task.WhenAll(
            backup,
            restore,
            DisturbAsync(_proxies[2], [Current, Current, Released], StoreWal),
            DisturbAsync(_proxies[3], any, ["forget", "--host", Host, "--keep-last", $"{Kept}"]),
            DisturbAsync(_proxies[4], [Current], ["prune", "--max-unused", "0"]),
            DisturbAsync(_proxies[5], [Current, Released, Restic], ["prune", "--max-unused", "0"])
        );

        // In every round, because a later backup could store lost data again.
        await SucceedAsync(Restic, "check", "--read-data", "--no-lock", "--no-cache");
        var after = await FileSnapshotsAsync();
        Assert.Contains(after, snapshot => snapshot.Id == before[^1].Id);
        if (await backup)
            Assert.NotEqual(before[^1].Id, after[^1].Id);
        if (await restore)
            AssertRestored(before[^1], target.Path);
    }

    public async Task VerifyAsync()
    {
        await SucceedAsync(Current, StoreWal);
        await AgeWalAsync();
        await SucceedAsync(Current, "prune", "--max-unused", "0");
        var check = await SucceedAsync(Restic, "check", "--read-data");
        Assert.DoesNotContain("non-critical", check, StringComparison.Ordinal);

        foreach (var snapshot in await Vault.SnapshotsAsync())
        {
            using var target = new TempDirectory();
            await SucceedAsync(Restic, "restore", "--no-lock", snapshot.Id, "--target", target.Path);
            if (snapshot.Hostname == Host)
                AssertRestored(snapshot, target.Path);
        }

        foreach (var segment in _segments)
        {
            var file = _scratch[segment.Name];
            await SucceedAsync(
                segment.Number % 2 == 0 ? Current : Released,
                "database",
                "fetch",
                "orders",
                segment.Name,
                file
            );
            Assert.True(File.ReadAllBytes(file).AsSpan().SequenceEqual(segment.Content()), $"{segment.Name} differs.");
        }
    }

    public void Dispose()
    {
        foreach (var proxy in _proxies)
            proxy.Dispose();
        _server?.Dispose();
        _scratch.Dispose();
    }

    /// <summary>Draws files from a small pool, so that a backup reuses data that a prune has found unused.</summary>
    private string[] NextBackup()
    {
        var (source, tag) = (_scratch["source"], $"round-{_digestsByTag.Count}");
        foreach (var file in Directory.GetFiles(source))
            File.Delete(file);
        for (var number = 0; number < 4; number++)
        {
            var content = new byte[200_000];
            new Random(_random.Next(10)).NextBytes(content);
            File.WriteAllBytes(Path.Join(source, $"{tag}-{number}"), content);
        }

        _digestsByTag[tag] = SourceTree.DigestOf(source);
        return ["backup", "--host", Host, "--tag", tag, source];
    }

    /// <returns>Whether the command finished.</returns>
    private async Task<bool> DisturbAsync(StepProxy proxy, string[] programs, string[] command)
    {
        var random = new Random(_random.Next());
        var program = programs[random.Next(programs.Length)];
        var key = (program, command[0]);
        var kill = random.Next(3) > 0;
        var step = kill ? _steps.AddOrUpdate(key, 1, (_, last) => last + 1) : int.MaxValue;
        for (var attempt = 1; ; attempt++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(700 * attempt)), TimeProvider.System);
            var stopped = proxy.StopAfter(step);
            using var process = Start(program, proxy.Url("main"), command);
            var exited = process.WaitForExitAsync(TimeSpan.FromMinutes(3));
            if (await Task.WhenAny(stopped, exited) == stopped)
            {
                process.Signal(ProcessSignal.Kill);
                await exited;
                Interlocked.Increment(ref _kills);
                output.WriteLine($"{_segments.Count}: {program} {command[0]}: killed after step {step}");
                return false;
            }

            var result = await exited;
            output.WriteLine($"{_segments.Count}: {program} {command[0]}: exit code {result.ExitCode}");
            if (result.ExitCode == 0)
            {
                if (kill)
                    _steps[key] = 0;
                return true;
            }

            var locked = program == Restic ? result.ExitCode == ResticLocked : result.Errors.Contains("lock.held");
            Assert.True(locked && attempt < 20, $"{program} {string.Join(' ', command)}: {result}");
            if (program == Restic)
            {
                // restic does not pass a dead process's lock. This may fail, if another program removes it first.
                using var unlock = Start(Restic, Vault.Path, ["unlock"]);
                await unlock.WaitForExitAsync();
            }
        }
    }

    // A prune merges only older WAL snapshots.
    private Task AgeWalAsync() => Vault.BackdateAsync(snapshot => snapshot.Hostname != Host, TimeSpan.FromDays(1));

    private async Task<List<Snapshot>> FileSnapshotsAsync() =>
        [.. (await Vault.SnapshotsAsync()).Where(snapshot => snapshot.Hostname == Host)];

    private void AssertRestored(Snapshot snapshot, string target) =>
        Assert.Equal(_digestsByTag[snapshot.Tags[0]], SourceTree.DigestOf(target + _scratch["source"]));

    private async Task<string> SucceedAsync(string program, params string[] command)
    {
        using var process = Start(program, Vault.Path, command);
        return (await process.WaitForExitAsync()).Succeeded();
    }

    private TestProcess Start(string program, string vault, string[] command) =>
        TestProcess.Start(
            new ProcessStartInfo(program, [.. command, "--repo", vault])
            {
                Environment =
                {
                    ["HOLDFAST_PASSWORD"] = Tools.Password,
                    ["RESTIC_PASSWORD"] = Tools.Password,
                    ["XDG_CACHE_HOME"] = _scratch["cache"],
                },
            }
        );
}
