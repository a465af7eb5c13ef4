namespace Holdfast.Agent.Features;

/// <summary>The loops that the features register. When any of them returns, the agent ends and the next one starts.</summary>
internal sealed class NodeLoops(Housekeeping housekeeping, CancellationToken ending)
{
    private readonly List<Task> _running = [];

    public IReadOnlyList<Task> Running => _running;

    /// <summary>Starts a loop that the lease or the roles depend on. Its failure ends the agent.</summary>
    public void AddCritical(Func<CancellationToken, Task> loop) => _running.Add(loop(ending));

    /// <summary>Starts a loop that is restarted when it fails. The event that reports the failure uses its name.</summary>
    public void Add(string name, Func<CancellationToken, Task> loop) =>
        _running.Add(housekeeping.KeepAsync(name, loop, ending));

    /// <summary>Starts a task that is not awaited and handles its own errors.</summary>
    public void AddOnce(Func<CancellationToken, Task> task) => _ = task(ending);
}
