using System.Collections.Concurrent;
using Holdfast.Blocks.State;
using Holdfast.Vault.Blobs;

namespace Holdfast.Blocks.Hydration;

/// <summary>Fetches the chunks that a program is waiting for.</summary>
internal sealed class ChunkFetcher(PendingFiles files, IBlobSource source, ProblemLog problems, TimeProvider time)
    : IAsyncDisposable
{
    private static readonly TimeSpan QuietTime = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestYield = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<(PendingFile File, int Chunk), Lazy<Task>> _running = [];
    private readonly CancellationTokenSource _stopping = new();
    private long _lastFetch;

    private bool IsBusy => !_running.IsEmpty || time.GetElapsedTime(Volatile.Read(ref _lastFetch)) < QuietTime;

    /// <summary>Returns when no chunk of a range is missing.</summary>
    public async ValueTask FetchAsync(PendingFile file, long offset, long length, CancellationToken cancellationToken)
    {
        for (var (chunk, end) = file.ChunksIn(offset, length); chunk < end; chunk++)
        {
            if (!file.IsMissing(chunk))
                continue;
            var shared = _running.GetOrAdd((file, chunk), key => new(() => FetchAsync(key)));
            await shared.Value.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Lets programs go first. The wait is limited, so that background hydration always advances.</summary>
    public async ValueTask YieldAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (IsBusy && time.GetElapsedTime(start) < LongestYield)
            await Task.Delay(QuietTime, time, cancellationToken);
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
        try
        {
            files.LimitUnsaved();
            file.Fill(chunk, await source.LoadAsync(BlobKind.Data, file.Entry.Blobs[chunk], _stopping.Token));
        }
        catch (HoldfastException error) when (error.Kind is ErrorKind.Conflict or ErrorKind.NotFound)
        {
            problems.Report(HydrationErrors.Unavailable(file.Entry.Path, error));
            throw;
        }
        finally
        {
            Volatile.Write(ref _lastFetch, time.GetTimestamp());
            _running.TryRemove(key, out _);
        }
    }
}
