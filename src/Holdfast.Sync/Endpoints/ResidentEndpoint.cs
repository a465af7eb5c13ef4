using Holdfast.Protection.Patterns;
using Holdfast.Sync.Model;
using Holdfast.Sync.Watching;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// An endpoint that outlives its connections. From the first open on, it journals changes whether or not a session is
/// connected. If the root fails, it closes everything, and the next open starts afresh.
/// </summary>
public sealed class ResidentEndpoint(EndpointOptions options, string syncId) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private volatile Replica? _replica;
    private string? _mountPoint;
    private bool _disposed;

    /// <summary>Gets the highest epoch that was admitted, or 0 before the first open.</summary>
    public long StoredEpoch => _replica?.Epoch ?? 0;

    /// <summary>Gets how changes are detected, or null before the first open.</summary>
    public WatchMethod? Detection => _replica?.Detection;

    /// <summary>Makes a new, unopened connection.</summary>
    public LocalEndpoint Connect() => new(options, this);

    public async ValueTask DisposeAsync()
    {
        var replica = await BlockingWork.RunAsync(() =>
        {
            lock (_lock)
            {
                _disposed = true;
                return _replica;
            }
        });
        if (replica is not null)
            await replica.DisposeAsync();
    }

    internal Replica Acquire(OpenRequest request)
    {
        if (request.SyncId != syncId)
            throw SyncErrors.InvalidData("the session belongs to another sync");
        lock (_lock)
        {
            if (_disposed)
                throw SyncErrors.RootUnavailable(options.Root, "its endpoint is stopping");
            if (_replica is { } current && IsUsable(current))
                return current;
            _replica?.DisposeAsync().AsTask().GetAwaiter().GetResult();

            // Otherwise a new index, and then the peers' files, would go into the bare mount point.
            var mountPoint = RootDescriber.Describe(options).MountPoint;
            if (_mountPoint is not null && !PathParts.IsIn(mountPoint, _mountPoint))
            {
                throw SyncErrors.RootUnavailable(
                    options.Root,
                    $"nothing is mounted on {_mountPoint}. If its files were moved off that disk, run "
                        + $"'holdfast role stop {syncId} --wait' and 'holdfast role start {syncId}'"
                );
            }

            // The connection refuses a stale epoch. The index opens first, so that the stored epoch can be reported.
            var replica = _replica = Replica.Open(options, request with { Epoch = long.MaxValue }, watch: true);
            _mountPoint = mountPoint;
            return replica;
        }
    }

    private static bool IsUsable(Replica replica)
    {
        try
        {
            using var call = replica.Calls.Enter();
            replica.Verify();
            return !replica.HasFailed;
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            return false;
        }
    }
}
