using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;

namespace Holdfast.Management.Machines;

/// <summary>Goes round the nodes that are up: to a new one soon, to each again after an interval.</summary>
/// <param name="follower">Who knows the nodes.</param>
/// <param name="interval">How long after a visit the next one is.</param>
/// <param name="time">The clock.</param>
/// <param name="mark">What a node is visited again for at once when it is something else than at the last visit; null for nothing.</param>
internal sealed class NodeRounds(ClusterFollower follower, TimeSpan interval, TimeProvider time, Func<NodeStatus, string>? mark = null)
{
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(5);
    private readonly Dictionary<string, (TimeSpan At, string? Mark)> _visited = new(StringComparer.Ordinal);

    /// <summary>Repeats the visit that is under way soon. A node that has just joined is up before it answers.</summary>
    public void RetrySoon(string node) => _visited[node] = _visited[node] with { At = time.GetElapsedTime(0) - interval + (3 * Look) };

    /// <summary>Visits those that are due, one at a time.</summary>
    /// <returns>The time until the next is due.</returns>
    public async Task<TimeSpan> RunAsync(Func<NodeStatus, Task> visitAsync)
    {
        var nodes = (follower.Status?.Nodes ?? []).Where(node => node.State == "up").ToList();
        foreach (var node in nodes)
        {
            var (now, present) = (time.GetElapsedTime(0), mark?.Invoke(node));
            if (_visited.TryGetValue(node.Name, out var visited) && now - visited.At < interval
                && visited.Mark == present) continue;
            _visited[node.Name] = (now, present);
            await visitAsync(node);
        }

        var next = nodes.Min(node => (TimeSpan?)_visited[node.Name].At) + interval - time.GetElapsedTime(0) ?? interval;
        return next > Look ? next : Look;
    }
}
