using System.Collections.Concurrent;
using System.Globalization;
using Holdfast.Sync.Model;
using Holdfast.Sync.Watching;
using Holdfast.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Sync.Tests.Watching;

[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class ChangeWatcherTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly ConcurrentQueue<string> _warnings = new();
    private readonly FakeTimeProvider _time = new();

    public ChangeWatcherTests() => Directory.CreateDirectory(_scratch["root"]);

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(WatchMethod.Inotify)]
    [RootData(WatchMethod.Fanotify)]
    public void Each_kind_of_change_is_reported_and_nothing_else(WatchMethod method)
    {
        _scratch.Run("mkdir -p root/{a/b,.holdfast,skip} out/d/e; echo 1 > root/a/b/f");
        using var watcher = Watch(method);
        if (_warnings.IsEmpty) // The file system of /tmp may have no file handles.
            Assert.Equal(method, watcher.Method);

        Expect(watcher, "echo 2 >> root/a/b/f", "a/b/f");
        Expect(watcher, "chmod 600 root/a/b/f; chmod 700 root/a", "a a/b/f");
        Expect(watcher, "ln root/a/b/f root/g; ln -s g root/s", "g s");
        Expect(watcher, "mv root/g root/h; rm root/s", "g h s");
        Expect(watcher, "echo > root/$'\\xff'", @"\xff");
        Expect(watcher, "cat root/h; echo | tee root/{.holdfast,skip}/x out/x; mkdir root/a/.holdfast", "");
        Expect(watcher, "mkdir -p root/n/m; echo > root/n/m/f", "n/**");
        Expect(watcher, "mv out/d root/d", "d/**");
        Expect(watcher, "echo | tee root/d/e/f root/n/m/f", "d/e/f n/m/f");
        Expect(watcher, "mv root/a root/t; mv root/d root/a; mv root/t root/d", "a/** d/** t/**");
        Expect(watcher, "echo | tee root/a/e/f root/d/b/f", "a/e/f d/b/f");
        Expect(watcher, "mv root/n out/n; rm -r root/a; ln -s ../out root/a", "a/** n/**");
        Expect(watcher, "echo | tee out/n/m/f out/x", "");
    }

    [Theory]
    [InlineData(WatchMethod.Inotify)]
    [RootData(WatchMethod.Fanotify)]
    public async Task None_of_a_thousand_quick_changes_among_moving_directories_is_lost(WatchMethod method)
    {
        using var watcher = Watch(method);
        var root = _scratch["root"];
        Dictionary<string, string> mirror = [];
        var writing = Task.Run(() => Mutate(root, new Random(22), 1000));

        while (!writing.IsCompleted)
        {
            Follow(watcher.Take());
            await Task.Yield();
        }

        await writing;
        Follow(watcher.Drain());
        Assert.Equal(Read(root).ToDictionary(), mirror);

        // Every directory that has moved is still watched under its new name.
        foreach (var directory in Directory.GetDirectories(root, "*", SearchOption.AllDirectories))
            await File.WriteAllTextAsync($"{directory}/last", "last");
        Follow(watcher.Drain());
        Assert.Equal(Read(root).ToDictionary(), mirror);

        void Follow(ChangeSet changes)
        {
            Assert.Null(changes.RescanReason);
            foreach (var (path, isSubtree) in changes.Paths)
            {
                var full = $"{root}/{path}";
                foreach (var known in mirror.Keys.Where(key => key == full || (isSubtree && IsIn(key, full))).ToArray())
                    mirror.Remove(known);
                foreach (var (file, text) in isSubtree || File.Exists(full) ? Read(full) : [])
                    mirror[file] = text;
            }
        }

        static bool IsIn(string path, string directory) => path.StartsWith($"{directory}/", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(WatchMethod.Inotify)]
    [RootData(WatchMethod.Fanotify)]
    public async Task An_open_file_is_held_back_up_to_a_limit_and_a_closed_one_is_not(WatchMethod method)
    {
        using var watcher = Watch(method);
        using var log = _scratch.Start("exec 3>> root/log; while read -r; do echo x >&3; echo; done");
        for (var i = 0; i < 20; i++)
        {
            await AppendAsync();
            Assert.True(watcher.Take().IsEmpty);
            _time.Advance(TimeSpan.FromMilliseconds(100));
        }

        await AppendAsync();
        await watcher.WaitAsync(default).WaitAsync(Wait.Limit);
        Assert.Equal("log", Print(watcher.Take()));

        await AppendAsync();
        _scratch.Run("echo > root/closed");
        await watcher.WaitAsync(default).WaitAsync(Wait.Limit);
        Assert.Equal("closed", Print(watcher.Take()));
        Assert.Equal("log", Print(watcher.Drain()));

        async Task AppendAsync()
        {
            await log.Input.WriteLineAsync();
            await log.ReadLineAsync();
        }
    }

    [Theory]
    [InlineData(WatchMethod.Inotify)]
    [RootData(WatchMethod.Fanotify)]
    public void Each_gap_causes_one_rescan(WatchMethod method)
    {
        using var watcher = Watch(method, maxDirtyBytes: 10_000);

        ExpectRescan(watcher, "touch root/{1..200}", "too many paths");
        ExpectRescan(watcher, "mv root old", "root was moved");
        ExpectRescan(watcher, "mkdir root", "root was moved");
        _time.Advance(TimeSpan.FromHours(1));
        ExpectRescan(watcher, "", "periodic");
        Expect(watcher, "touch old/f root/g", "g");
    }

    [Theory]
    [InlineData(WatchMethod.Inotify)]
    [RootData(WatchMethod.Fanotify)]
    public void An_overflow_of_the_kernels_queue_causes_one_rescan(WatchMethod method)
    {
        using var tracker = new ChangeTracker(_scratch["root"], new() { Method = method });
        tracker.Take(default, TimeSpan.MaxValue);

        Overflow(_scratch["root"], tracker.Method);
        tracker.ReadEvents(default);

        Assert.Equal("events were lost", tracker.Take(default, TimeSpan.MaxValue).RescanReason);
        _scratch.Run("touch root/f");
        tracker.ReadEvents(default);
        Assert.Equal("f", Print(tracker.Take(default, TimeSpan.MaxValue)));
    }

    [RootTheory]
    [InlineData(WatchMethod.Inotify)]
    [RootData(WatchMethod.Fanotify)]
    public void Mounts_are_followed_and_not_kept_busy(WatchMethod method)
    {
        _scratch.Run("mkdir root/{disk,twice} other; truncate -s 4M image; mkfs.ext2 -q image");
        using var watcher = Watch(method);

        Expect(watcher, "mount -t tmpfs none other", "");
        ExpectRescan(watcher, "mount image root/disk", "mounted");
        Expect(watcher, "touch root/disk/f", "disk/f");

        // The watcher opens the directory for a moment when it checks its watches.
        _scratch.Run("for _ in {1..600}; do umount root/disk && exec mount image root/disk; sleep 0.1; done; false");
        watcher.Drain(); // No rescan is needed if another mount namespace has kept the file system and its watches.
        Expect(watcher, "touch root/disk/g", "disk/g");

        _scratch.Run("mount --bind root/disk root/twice");
        Assert.NotNull(watcher.Drain().RescanReason);
        _scratch.Run("touch root/disk/h");
        Assert.Matches(@"^disk/(h twice/\*\*|\*\* twice/h)$", Print(watcher.Drain()));
    }

    [RootFact]
    public void A_file_system_without_file_handles_is_watched_with_inotify()
    {
        _scratch.Run("mkdir root/ram; mount -t ramfs none root/ram");

        using var watcher = Watch(WatchMethod.Fanotify);

        Assert.Equal(WatchMethod.Inotify, watcher.Method);
        Assert.Contains("Using inotify", Assert.Single(_warnings), StringComparison.Ordinal);
        Expect(watcher, "touch root/ram/f", "ram/f");
    }

    [Fact]
    public async Task Polling_reports_a_rescan_at_each_interval_and_each_drain()
    {
        using var watcher = Watch(WatchMethod.Polling);
        Assert.True(watcher.Take().IsEmpty);

        _time.Advance(TimeSpan.FromSeconds(10));

        await watcher.WaitAsync(default).WaitAsync(Wait.Limit);
        Assert.Equal("polling", watcher.Take().RescanReason);
        Assert.True(watcher.Take().IsEmpty);
        Assert.Equal("polling", watcher.Drain().RescanReason);
    }

    /// <summary>Causes more events than the queue holds. They differ, so the kernel cannot merge them.</summary>
    private static void Overflow(string directory, WatchMethod method)
    {
        var name = method == WatchMethod.Fanotify ? "fanotify" : "inotify";
        var sysctl = $"/proc/sys/fs/{name}/max_queued_events";
        var limit = File.Exists(sysctl) ? int.Parse(File.ReadAllText(sysctl), CultureInfo.InvariantCulture) : 16384;
        File.WriteAllText($"{directory}/moved-0", "moved");
        for (var i = 0; i <= limit; i++)
            File.Move($"{directory}/moved-{i}", $"{directory}/moved-{i + 1}", overwrite: true);
    }

    private static string Print(ChangeSet changes) =>
        changes.RescanReason ?? string.Join(' ', changes.Paths.Select(d => d.IsSubtree ? $"{d.Path}/**" : $"{d.Path}"));

    private static void Mutate(string root, Random random, int count)
    {
        for (var i = 0; i < count; i++)
        {
            string[] directories = [root, .. Directory.GetDirectories(root, "*", SearchOption.AllDirectories).Order()];
            var (one, other) = (random.GetItems(directories, 1)[0], random.GetItems(directories, 1)[0]);
            var target = $"{other}/d{random.Next(4)}";
            var action = random.Next(20);
            if (action < 4)
                Directory.CreateDirectory(target);
            else if (action < 9 && !Directory.Exists(target) && !target.StartsWith(one, StringComparison.Ordinal))
                Directory.Move(one, target);
            else if (action == 9 && one != root)
                Directory.Delete(one, recursive: true);
            else
            {
                File.WriteAllText($"{root}/../new", $"{i}");
                File.Move($"{root}/../new", $"{one}/f{random.Next(3)}", overwrite: true);
            }
        }
    }

    private static List<KeyValuePair<string, string>> Read(string path)
    {
        try
        {
            return File.Exists(path)
                ? [new(path, File.ReadAllText(path))]
                : [.. Directory.GetFileSystemEntries(path).SelectMany(Read)];
        }
        catch (IOException)
        {
            return [];
        }
    }

    private ChangeWatcher Watch(WatchMethod method, int maxDirtyBytes = 1 << 20)
    {
        var options = new WatcherOptions
        {
            Method = method,
            IsExcluded = (path, _) => path == SyncPath.Parse("skip"),
            Warn = _warnings.Enqueue,
            MaxDirtyBytes = maxDirtyBytes,
            Time = _time,
        };
        var watcher = ChangeWatcher.Start(_scratch["root"], options);
        Assert.Equal("first scan", watcher.Drain().RescanReason);
        return watcher;
    }

    private void Expect(ChangeWatcher watcher, string script, string paths)
    {
        _scratch.Run(script);
        Assert.Equal(paths, Print(watcher.Drain()));
    }

    private void ExpectRescan(ChangeWatcher watcher, string script, string reason)
    {
        _scratch.Run(script);
        Assert.Contains(reason, watcher.Drain().RescanReason, StringComparison.Ordinal);
        Assert.True(watcher.Drain().IsEmpty);
    }
}
