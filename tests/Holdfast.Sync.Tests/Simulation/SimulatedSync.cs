using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Simulation;

/// <summary>Simulated trees and real sessions between them, in virtual time.</summary>
internal sealed class SimulatedSync : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private CancellationTokenSource? _watching;
    private int _lastContent;

    public SimulatedSync(SyncRule rule, int endpoints = 2, int seed = 1)
    {
        Scheduler = new(seed);
        Trees = [.. "abc"[..endpoints].Select(name => new MemoryTree($"{name}", Scheduler))];
        Options = new()
        {
            Rule = rule,
            SyncId = "test",
            Endpoints = [.. Trees.Select(tree => tree.Endpoint)],
            Time = Scheduler.Time,
        };
    }

    public Scheduler Scheduler { get; }

    public MemoryTree[] Trees { get; }

    public MemoryTree A => Trees[0];

    public MemoryTree B => Trees[1];

    public MemoryTree C => Trees[2];

    public SyncOptions Options { get; set; }

    /// <summary>A file or symlink whose content has never existed before.</summary>
    public Node NewNode(long size = 10, EntryKind kind = EntryKind.File) => new(kind, ++_lastContent, size);

    /// <summary>Writes new content to the files <c>directory/first</c> and following, and lets the watcher see it.</summary>
    public void Write(MemoryTree tree, string directory, int first, int count, long size = 10)
    {
        tree.Disk.TryAdd(SyncPath.Parse(directory), Node.Directory);
        foreach (var i in Enumerable.Range(first, count))
            tree.Disk[SyncPath.Parse($"{directory}/{i}")] = NewNode(size);
        tree.Scan();
    }

    public static void Delete(MemoryTree tree, string directory, int first, int count)
    {
        foreach (var i in Enumerable.Range(first, count))
            Assert.True(tree.Disk.Remove(SyncPath.Parse($"{directory}/{i}")));
        tree.Scan();
    }

    public SyncStatus RunOnce() => Scheduler.Run(new SyncSession(Options).RunAsync(_stop.Token));

    /// <summary>Starts a session that watches, in place of the previous one, and lets it settle.</summary>
    public SyncSession Watch()
    {
        StopWatching();
        var session = new SyncSession(Options);
        _watching = new();
        _ = session.WatchAsync(_watching.Token);
        Wait(5);
        return session;
    }

    public void StopWatching()
    {
        if (_watching is null)
            return;
        _watching.Cancel();
        Wait(0.05);
        _watching.Dispose();
        _watching = null;
    }

    /// <summary>Runs an action before each batch that a session applies to the tree.</summary>
    public void BeforeApply(MemoryTree tree, Action<IReadOnlyList<SyncOperation>> action)
    {
        var intercepted = new SessionEndpoint(tree.Name, _ =>
            Task.FromResult<ISyncEndpoint>(
                new InterceptedEndpoint(new MemoryEndpoint(tree, Scheduler.Random)) { BeforeApply = action }
            )
        );
        Options = Options with
        {
            Endpoints = [.. Options.Endpoints.Select(end => end.Name == tree.Name ? intercepted : end)],
        };
    }

    public void Wait(double seconds) => Scheduler.RunFor(TimeSpan.FromSeconds(seconds));

    public void Dispose()
    {
        StopWatching();
        _stop.Cancel();
        Wait(1);
        _stop.Dispose();
        Scheduler.Dispose();
    }
}
