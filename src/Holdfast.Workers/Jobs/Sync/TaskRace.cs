namespace Holdfast.Workers.Jobs;

internal static class TaskRace
{
    /// <summary>Runs the tasks until one ends, then cancels and awaits the others. Its outcome is the result.</summary>
    public static async Task RunAsync(Func<CancellationToken, Task>[] tasks, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = tasks.Select(async task => await task(over.Token)).ToList();
        var first = await Task.WhenAny(running);
        await over.CancelAsync();
        await Task.WhenAny(Task.WhenAll(running)); // Does not throw.
        cancellationToken.ThrowIfCancellationRequested();
        await first;
    }
}
