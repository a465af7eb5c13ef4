namespace Holdfast.Simulation.Protection.Oracle;

/// <summary>The tree of a source's states. Each came from the one before it, or from one that was recovered.</summary>
/// <remarks>A backup with a wrong date stands for the state of that date, which is a stated limit of forks.</remarks>
internal sealed class Lineage
{
    private readonly List<DateTimeOffset> _times = [];
    private readonly List<int> _parents = [];
    private HashSet<int> _abandoned = [];

    public void AddState(DateTimeOffset now) => Add(now, _times.Count - 1);

    public bool HasState(DateTimeOffset time) => _times.BinarySearch(time) >= 0;

    public void GoBack(DateTimeOffset now, DateTimeOffset point)
    {
        AddState(now);
        Add(now.AddTicks(1), StateAt(point));
        _abandoned = [.. Enumerable.Range(0, _times.Count).Except(AncestorsOf(_times.Count - 1))];
    }

    public bool IsAbandoned(DateTimeOffset time) => _abandoned.Count > 0 && _abandoned.Contains(StateAt(time));

    /// <summary>Whether the data that was in service at one time descends from that of another.</summary>
    public bool Descends(DateTimeOffset inService, DateTimeOffset from) =>
        StateAt(from) == _times.Count
        || AncestorsOf(Math.Min(StateAt(inService), _times.Count - 1)).Contains(StateAt(from));

    private void Add(DateTimeOffset time, int parent)
    {
        if (_times is [.., var last] && time <= last)
            return;
        _times.Add(time);
        _parents.Add(parent);
    }

    private int StateAt(DateTimeOffset time) => _times.BinarySearch(time) is var index && index < 0 ? ~index : index;

    private IEnumerable<int> AncestorsOf(int state)
    {
        for (; state >= 0; state = _parents[state])
            yield return state;
    }
}
