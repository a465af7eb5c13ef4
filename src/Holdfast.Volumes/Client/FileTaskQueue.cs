using System.Collections.Concurrent;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>
/// Runs the work for each file in its order. Only the receiving loop adds work, which must not throw.
/// </summary>
internal sealed class FileTaskQueue
{
    private readonly ConcurrentDictionary<FileId, Task> _last = [];

    public Task WhenIdle(FileId file) => _last.GetValueOrDefault(file) ?? Task.CompletedTask;

    public async Task RunAsync(FileId file, Func<Task> work)
    {
        var running = _last[file] = RunAfterAsync(WhenIdle(file), work);
        await running;
        _last.TryRemove(new(file, running));
    }

    private static async Task RunAfterAsync(Task earlier, Func<Task> work)
    {
        await earlier;
        await work();
    }
}
