using System.Threading.Channels;

namespace Holdfast.Protection.Backups;

/// <summary>Walks the subdirectories of one tree on several threads.</summary>
/// <remarks>
/// A walker offers a subdirectory and descends itself if the short queue is full. So no walker waits for another, and
/// the open directories are at most one path for each walker and each queued subdirectory.
/// </remarks>
internal sealed class Walkers(int count)
{
    private readonly Channel<Func<CancellationToken, ValueTask>> _queue = Channel.CreateBounded<
        Func<CancellationToken, ValueTask>
    >(2 * count);

    private int _unfinished;

    /// <summary>Runs a walk and all that it hands over. The first failure cancels the others and is thrown.</summary>
    public Task RunAsync(Func<CancellationToken, ValueTask> root, CancellationToken cancellationToken)
    {
        _unfinished = 1;
        _queue.Writer.TryWrite(root);
        return Parallel.ForEachAsync(
            _queue.Reader.ReadAllAsync(CancellationToken.None),
            new ParallelOptions { MaxDegreeOfParallelism = count, CancellationToken = cancellationToken },
            async (walk, token) =>
            {
                await walk(token);
                if (Interlocked.Decrement(ref _unfinished) == 0)
                    _queue.Writer.Complete();
            }
        );
    }

    /// <summary>Offers work from within a running walk. If this returns false, the caller must do it.</summary>
    public bool TryHandOver(Func<CancellationToken, ValueTask> walk)
    {
        if (count == 1)
            return false;

        Interlocked.Increment(ref _unfinished);
        if (_queue.Writer.TryWrite(walk))
            return true;

        Interlocked.Decrement(ref _unfinished);
        return false;
    }
}
