using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace Holdfast.Protection.Backups;

/// <summary>The files that the walk has found and the readers have not yet taken. Thread safe.</summary>
/// <remarks>
/// A full queue resumes the walk only when it is half empty. A bounded channel would wake it for every file.
/// </remarks>
internal sealed class FileQueue
{
    internal const int Capacity = 512;

    private readonly Channel<FileJob> _jobs = Channel.CreateUnbounded<FileJob>();
    private readonly Lock _lock = new();
    private TaskCompletionSource? _halfEmpty;
    private TaskCompletionSource? _idle;
    private int _count;
    private int _unfinished;

    /// <summary>Adds a file, and then waits if that filled the queue.</summary>
    public Task AddAsync(FileJob job, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _unfinished++;
            _jobs.Writer.TryWrite(job);
            if (++_count < Capacity)
                return Task.CompletedTask;

            _halfEmpty ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _halfEmpty.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Notes that a reader is done with a file that it took.</summary>
    public void Finish()
    {
        lock (_lock)
        {
            if (--_unfinished > 0)
                return;
            _idle?.SetResult();
            _idle = null;
        }
    }

    /// <summary>Waits until every file that was added has been read.</summary>
    public Task WhenIdleAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_unfinished == 0)
                return Task.CompletedTask;

            _idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _idle.Task.WaitAsync(cancellationToken);
        }
    }

    public void Complete() => _jobs.Writer.Complete();

    /// <summary>Waits for a file. Returns false when no more will come.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) =>
        _jobs.Reader.WaitToReadAsync(cancellationToken);

    public bool TryTake([MaybeNullWhen(false)] out FileJob job)
    {
        if (!_jobs.Reader.TryRead(out job))
            return false;

        lock (_lock)
        {
            if (--_count <= Capacity / 2)
            {
                _halfEmpty?.SetResult();
                _halfEmpty = null;
            }
        }

        return true;
    }
}
