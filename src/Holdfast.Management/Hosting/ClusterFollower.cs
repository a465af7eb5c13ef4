using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Feed;

namespace Holdfast.Management.Hosting;

/// <summary>The cluster as this node's agent sees it, followed all the time, for everybody who looks.</summary>
internal sealed class ClusterFollower(TimeProvider time)
{
    /// <summary>The feed has a line every few seconds. After this much silence, no rule judges by the view.</summary>
    public static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private ImmutableArray<StreamListener> _listeners = [];
    private long _heard;

    /// <summary>Raised when a node has come, gone or restarted.</summary>
    public event Action? NodesChanged;

    /// <summary>Gets the last that was heard; null before the first.</summary>
    public FeedView? View { get; private set; }

    /// <inheritdoc cref="View"/>
    public ClusterStatus? Status => View?.Status;

    /// <summary>Gets whether the agent has confirmed the view lately.</summary>
    public bool IsCurrent => View is not null && time.GetElapsedTime(Volatile.Read(ref _heard)) < StaleAfter;

    /// <summary>The view for a verdict, which an outdated one must not give.</summary>
    /// <exception cref="HoldfastException">Codes <c>cluster.not-seen</c>, <c>agent.not-running</c>.</exception>
    public FeedView RequireCurrent() =>
        IsCurrent ? View!
        : View is null ? throw NotSeen()
        : throw new HoldfastException(ErrorKind.Unavailable, "agent.not-running",
            "The agent on this node has stopped reporting the cluster state.",
            "It restarts automatically. Retry shortly.");

    public static HoldfastException NotSeen() => new(ErrorKind.Unavailable, "cluster.not-seen",
        "The management service has not loaded the cluster state yet.", "Try again in a moment.");

    /// <summary>Takes what the agent has just reported or confirmed.</summary>
    public void Publish(FeedView view)
    {
        var before = Status;
        Volatile.Write(ref _heard, time.GetTimestamp());
        View = view;
        if (ReferenceEquals(before, view.Status)) return;
        if (!_listeners.IsEmpty) Tell(Say(view.Status)); // Whoever comes is told first how it is.
        if (!NodesOf(before).SequenceEqual(NodesOf(view.Status))) NodesChanged?.Invoke();

        static IEnumerable<(string, string, long)> NodesOf(ClusterStatus? status) =>
            (status?.Nodes ?? []).Select(node => (node.Name, node.State, node.Incarnation));
    }

    /// <summary>The cluster as everybody who listens is told of it.</summary>
    public static StreamEvent Say(ClusterStatus status) => StreamEvent.Of(StreamEvent.Cluster, status, ApiJson.Default.ClusterStatus);

    /// <summary>Tells everybody who listens something.</summary>
    public void Tell(StreamEvent item)
    {
        foreach (var listener in _listeners) listener.Tell(item);
    }

    /// <summary>Listens from now on.</summary>
    public StreamListener Listen()
    {
        var listener = new StreamListener(ended =>
        {
            lock (_gate) _listeners = _listeners.Remove(ended);
        });
        lock (_gate) _listeners = _listeners.Add(listener);
        return listener;
    }
}
