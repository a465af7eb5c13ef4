using Holdfast.Cluster.Planning;

namespace Holdfast.Simulation.Replication;

/// <summary>A cluster store whose conditional writes can be lost, or arrive long after their sender gave up.</summary>
internal sealed class ModelStore(Random random, ClusterView view)
{
    private readonly List<(Func<ClusterView, bool> Condition, Func<ClusterView, long, ClusterView> Change)> _inFlight =
    [];

    public ClusterView View { get; private set; } = view;

    /// <summary>Gets or sets the share of writes whose outcome is unknown.</summary>
    public double Unreliability { get; set; }

    public void Write(Func<ClusterView, long, ClusterView> change) =>
        View = change(View, View.Revision + 1) with { Revision = View.Revision + 1 };

    /// <summary>Returns whether the write is known to have succeeded.</summary>
    public bool Commit(Func<ClusterView, bool> condition, Func<ClusterView, long, ClusterView> change)
    {
        if (random.NextDouble() >= Unreliability)
            return TryWrite();

        var fate = random.Next(4);
        if (fate == 0)
            _ = TryWrite();
        else if (fate > 1)
            _inFlight.Add((condition, change));
        return false;

        bool TryWrite()
        {
            var holds = condition(View);
            if (holds)
                Write(change);
            return holds;
        }
    }

    public void DeliverLateWrite()
    {
        _inFlight.RemoveAll(write => !write.Condition(View));
        if (_inFlight.Count == 0)
            return;
        var index = random.Next(_inFlight.Count);
        Write(_inFlight[index].Change);
        _inFlight.RemoveAt(index);
    }

    public void Restore(ClusterView backup)
    {
        _inFlight.Clear();
        Write((_, _) => backup);
    }
}
