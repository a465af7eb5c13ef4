using Holdfast.Store;

namespace Holdfast.Workers.Jobs;

/// <summary>A value that one thread replaces and others wait on.</summary>
internal sealed class Latest<T>
    where T : class
{
    private volatile Entry _current = new(null, new());

    /// <summary>Gets the value. The first one must have been awaited.</summary>
    public T Value => _current.Value ?? throw new InvalidOperationException("There is no value yet.");

    public void Set(T value) => Interlocked.Exchange(ref _current, new(value, new())).Replaced.Set();

    /// <summary>Returns the current value if it matches, or else the first later one that is seen to.</summary>
    public async Task<T> WaitAsync(Func<T, bool> matches, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (value, replaced) = _current;
            if (value is not null && matches(value))
                return value;
            await replaced.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed record Entry(T? Value, Signal Replaced);
}
