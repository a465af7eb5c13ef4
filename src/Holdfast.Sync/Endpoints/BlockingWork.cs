namespace Holdfast.Sync.Endpoints;

/// <summary>Runs file I/O on threads of its own, so that a slow disk cannot starve the thread pool.</summary>
internal static class BlockingWork
{
    private const TaskCreationOptions Options =
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    public static Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, Options, TaskScheduler.Default);

    /// <summary>Maps items on up to four threads, including the caller's, and returns when all have ended.</summary>
    public static TResult[] Map<T, TResult>(IReadOnlyList<T> items, Func<T, TResult> map)
    {
        var results = new TResult[items.Count];
        var next = -1;
        var threads = Math.Min(items.Count, Math.Min(Environment.ProcessorCount, 4));
        var own = new Task<bool>(Work);
        Task[] all = [own, .. Enumerable.Range(0, Math.Max(threads - 1, 0)).Select(_ => RunAsync(Work))];
        own.RunSynchronously(TaskScheduler.Default);
        Task.WhenAll(all).GetAwaiter().GetResult();
        return results;

        bool Work()
        {
            for (int i; (i = Interlocked.Increment(ref next)) < items.Count; )
                results[i] = map(items[i]);
            return true;
        }
    }
}
