namespace Holdfast.Agent.Features;

/// <summary>The loops that the features register. When any of them returns, the agent ends and the next one starts.</summary>
internal sealed class NodeLoops(Housekeeping housekeeping)
{
    private readonly List<Func<CancellationToken, Task>> _critical = [];
    private readonly List<Func<CancellationToken, Task>> _background = [];
    private readonly List<Func<CancellationToken, Task>> _once = [];

    /// <summary>Adds a loop that the lease or the roles depend on. It starts first, and its failure ends the agent.</summary>
    public void AddCritical(Func<CancellationToken, Task> loop) => _critical.Add(loop);

    /// <summary>Adds a loop that is restarted when it fails. The event that reports the failure uses its name.</summary>
    public void Add(string name, Func<CancellationToken, Task> loop) =>
        _background.Add(stop => housekeeping.KeepAsync(name, loop, stop));

    /// <summary>Adds a task that starts after the loops, is not awaited and handles its own errors.</summary>
    public void AddOnce(Func<CancellationToken, Task> task) => _once.Add(task);

    /// <summary>Starts everything, and returns the loops.</summary>
    public List<Task> Start(CancellationToken cancellationToken)
    {
        List<Task> running = [.. _critical.Concat(_background).Select(loop => loop(cancellationToken))];
        foreach (var task in _once)
            _ = task(cancellationToken);
        return running;
    }
}
