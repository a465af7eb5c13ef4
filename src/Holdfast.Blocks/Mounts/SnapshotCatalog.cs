using Holdfast.Blocks.State;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Mounts;

/// <summary>The snapshots of a mounted vault. They are listed again when someone looks and the list is old.</summary>
internal sealed class SnapshotCatalog(
    VaultRepository vault,
    Func<SnapshotFilter> filter,
    ProblemLog problems,
    TimeProvider time
)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Dictionary<string, Snapshot> _snapshots = [];
    private volatile LayoutEntry _layout = MountLayout.Build([], SnapshotFilter.All);
    private Task _refresh = Task.CompletedTask;
    private Task _waiting = Task.CompletedTask;
    private long _refreshed;

    public DateTimeOffset Mounted { get; } = time.GetUtcNow();

    /// <summary>Returns the layout. If the vault is slow or unreachable, it is the last one known.</summary>
    public async ValueTask<LayoutEntry> GetAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_refresh.IsCompleted && time.GetElapsedTime(_refreshed) > MaxAge)
            {
                _refresh = Task.Run(TryRefreshAsync, CancellationToken.None);
                _waiting = Task.WhenAny(_refresh, Task.Delay(MaxWait, time, CancellationToken.None));
            }
        }

        await _waiting.WaitAsync(cancellationToken);
        return _layout;
    }

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var files = await vault
            .Backend.ListAsync(VaultFileKind.Snapshot, cancellationToken)
            .ToListAsync(cancellationToken);
        var found = new Snapshot?[files.Count];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, files.Count, parallel, async (i, token) =>
            found[i] = await LoadAsync(files[i].File.Name, token)
        );

        var snapshots = found.OfType<Snapshot>().ToDictionary(snapshot => snapshot.Id);
        if (snapshots.Count != _snapshots.Count || !snapshots.Keys.All(_snapshots.ContainsKey))
        {
            // A backup writes its index before its snapshot, so this order finds all of its blobs.
            await vault.RefreshIndexAsync(cancellationToken);
            (_snapshots, _layout) = (snapshots, MountLayout.Build(snapshots.Values, filter()));
        }

        _refreshed = time.GetTimestamp();
    }

    private async Task<Snapshot?> LoadAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            return _snapshots.GetValueOrDefault(id) ?? await SnapshotFiles.LoadAsync(vault, id, cancellationToken);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            if (error.Kind == ErrorKind.Conflict)
                problems.Report(
                    new(
                        error.Kind,
                        "mount.snapshot-unreadable",
                        $"A snapshot is not shown. {error.Message}",
                        error.Hint
                    )
                );
            return null;
        }
    }

    private async Task TryRefreshAsync()
    {
        try
        {
            await RefreshAsync(CancellationToken.None);
        }
        catch (HoldfastException error)
        {
            _refreshed = time.GetTimestamp();
            MountErrors.Report(problems, error);
        }
    }
}
