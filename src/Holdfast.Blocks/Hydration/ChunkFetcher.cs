using System.Collections.Concurrent;
using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Blocks.Hydration;

/// <summary>Fetches the chunks that a program is waiting for.</summary>
internal sealed class ChunkFetcher(
    PendingFiles files,
    IBlobSource source,
    ClientActivity clients,
    ProblemLog problems,
    TimeProvider time
) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(PendingFile File, int Chunk), Lazy<Task>> _running = [];
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Returns when no chunk of a range is missing.</summary>
    public async ValueTask FetchAsync(PendingFile file, long offset, long length, FuseRequest request)
    {
        for (var (chunk, end) = file.ChunksIn(offset, length); chunk < end; chunk++)
        {
            if (!file.IsMissing(chunk))
                continue;
            var shared = _running.GetOrAdd((file, chunk), key => new(() => FetchAsync(key)));
            await FuseCaller.WaitAsync(shared.Value, request, time);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAny(Task.WhenAll(_running.Values.Select(fetch => fetch.Value))); // Nobody needs their errors.
        _stopping.Dispose();
    }

    private async Task FetchAsync((PendingFile File, int Chunk) key)
    {
        var (file, chunk) = key;
        clients.BeginFetch();
        try
        {
            files.LimitUnsaved();
            file.Fill(chunk, await source.LoadAsync(BlobKind.Data, file.Entry.Blobs[chunk], _stopping.Token));
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            problems.Report(HydrationErrors.Unavailable(file.Entry.Path, error));
            throw;
        }
        finally
        {
            clients.EndFetch();
            _running.TryRemove(key, out _);
        }
    }
}
