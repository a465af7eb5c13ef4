using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Tests.Support;

/// <summary>Three empty trees in a temporary directory, and real sessions between them (by default A and B).</summary>
internal sealed class SyncFixture : IDisposable
{
    private readonly TempDirectory _directory = new("holdfast-sync-");

    public SyncFixture() => (A, B, C) = (AddTree("a"), AddTree("b"), AddTree("c"));

    public string Root => _directory.Path;

    public TestTree A { get; }

    public TestTree B { get; }

    public TestTree C { get; }

    public static async Task<SyncStatus> RunAsync(SyncOptions options)
    {
        using var timeout = new CancellationTokenSource(Wait.Limit);
        return await new SyncSession(options).RunAsync(timeout.Token);
    }

    /// <param name="path">Its place in the temporary directory, and its name.</param>
    public TestTree AddTree(string path) =>
        new(path, Directory.CreateDirectory(Path.Combine(Root, path)).FullName, Path.Combine(Root, "cache"));

    public SyncOptions Options(SyncRule rule, params TestTree[] trees) =>
        new()
        {
            Rule = rule,
            Endpoints = [.. (trees.Length == 0 ? [A, B] : trees).Select(tree => tree.Endpoint)],
            SyncId = "test",
            RetryDelay = TimeSpan.FromMilliseconds(50),
            Brake = new() { DeletionDelay = TimeSpan.FromMilliseconds(100) },
        };

    /// <summary>Runs once, and asserts that no path failed.</summary>
    public async Task<SyncStatus> SyncAsync(SyncRule rule, params TestTree[] trees)
    {
        var status = await RunAsync(Options(rule, trees));
        Assert.DoesNotContain(status.Failures, failure => !failure.IsWarning);
        return status;
    }

    public RunningSync Watch(SyncRule rule, params TestTree[] trees) => new(Options(rule, trees));

    public void Dispose() => _directory.Dispose();
}
