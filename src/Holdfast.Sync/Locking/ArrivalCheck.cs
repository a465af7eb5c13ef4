using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Finds the closed files whose change has reached the other endpoints, by comparing versions.</summary>
internal sealed class ArrivalCheck(TimeProvider time)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    // What each lock's holder had after the close.
    private readonly Dictionary<long, SyncEntry> _written = [];

    /// <param name="endpoints">The live endpoints. One that is not connected is null, and holds up every lock.</param>
    public async Task<List<long>> FindArrivedAsync(
        FileLock[] syncing,
        Dictionary<string, ISyncEndpoint?> endpoints,
        CancellationToken cancellationToken
    )
    {
        foreach (var id in _written.Keys.Except(syncing.Select(held => held.Id)).ToArray())
            _written.Remove(id);

        foreach (var group in syncing.Where(held => !_written.ContainsKey(held.Id)).GroupBy(held => held.Endpoint))
        {
            var holder = endpoints.GetValueOrDefault(group.Key);
            foreach (var (held, entry) in await LookupAsync(holder, group, refresh: true, cancellationToken))
                _written[held.Id] = entry;
        }

        var arrived = syncing.Where(held => _written.ContainsKey(held.Id)).ToList();
        foreach (var (name, endpoint) in endpoints)
        {
            var others = arrived.Where(held => held.Endpoint != name);
            var found = await LookupAsync(endpoint, others, refresh: false, cancellationToken);
            arrived =
            [
                .. arrived.Where(held => held.Endpoint == name),
                .. found.Where(pair => HasArrived(_written[pair.Lock.Id], pair.Entry)).Select(pair => pair.Lock),
            ];
        }

        return [.. arrived.Select(held => held.Id)];
    }

    // What cannot be synced is not waited for.
    private static bool HasArrived(SyncEntry written, SyncEntry copy) =>
        copy.Version.Includes(written.Version)
        || written.Kind is EntryKind.Excluded or EntryKind.Unknown
        || copy.Kind is EntryKind.Excluded or EntryKind.Unknown
        || (!written.Exists && !copy.Exists);

    private async Task<List<(FileLock Lock, SyncEntry Entry)>> LookupAsync(
        ISyncEndpoint? endpoint,
        IEnumerable<FileLock> locks,
        bool refresh,
        CancellationToken cancellationToken
    )
    {
        List<(FileLock, SyncEntry)> found = [];
        if (endpoint is null)
            return found;
        try
        {
            foreach (var batch in locks.Chunk(ISyncEndpoint.MaxBatch))
            {
                using var timeout = new CancellationTokenSource(CallTimeout, time);
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
                var paths = Array.ConvertAll(batch, held => held.Path);
                if (refresh)
                    await endpoint.RefreshAsync(paths, limit.Token);
                found.AddRange(batch.Zip(await endpoint.LookupAsync(paths, limit.Token)));
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The session reports a failing endpoint. Its locks stay until the next check.
        }

        return found;
    }
}
