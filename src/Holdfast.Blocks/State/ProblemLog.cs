namespace Holdfast.Blocks.State;

/// <summary>The current problems of a recovery, one per error code. They appear in its status and raise alerts.</summary>
/// <param name="warn">Called when a problem first appears, not for each failed request.</param>
public sealed class ProblemLog(TimeProvider time, Action<string> warn)
{
    private readonly Lock _lock = new();
    private volatile OpenProblem[] _open = [];

    public IReadOnlyList<OpenProblem> Current => _open;

    public void Report(HoldfastException error)
    {
        var message = $"{error.Message} {error.Hint}".TrimEnd();
        lock (_lock)
        {
            if (IsOpen(error.Code))
                return;
            _open = [.. _open, new(error.Code, message, time.GetUtcNow())];
        }

        warn($"{message} [{error.Code}]");
    }

    /// <summary>Closes a problem. Cheap enough to call after every successful request.</summary>
    public void Resolve(string code)
    {
        if (!IsOpen(code))
            return;
        lock (_lock)
            _open = [.. _open.Where(problem => problem.Code != code)];
    }

    private bool IsOpen(string code)
    {
        foreach (var problem in _open)
        {
            if (problem.Code == code)
                return true;
        }

        return false;
    }
}

public sealed record OpenProblem(string Code, string Message, DateTimeOffset Since);
