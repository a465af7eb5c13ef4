using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using static Holdfast.Simulation.Replication.ReplicationStorm;

namespace Holdfast.Simulation.Replication;

/// <summary>A node: its planner, and its member's server while that is a standby. It acts on a view that may be old.</summary>
internal sealed class ModelMember
{
    private readonly ReplicationStorm _storm;
    private string? _formerCopyId;

    public ModelMember(ReplicationStorm storm, NodeName node)
    {
        (_storm, Node, Server) = (storm, node, new(node));
        Owner = new(storm, this);
    }

    public NodeName Node { get; }

    public ModelServer Server { get; }

    public ModelOwner Owner { get; }

    public ClusterView View { get; private set; } = ClusterView.Empty;

    public long Incarnation { get; set; }

    public bool IsUp { get; set; }

    /// <summary>Gets or sets whether it cannot reach the store.</summary>
    public bool IsIsolated { get; set; }

    /// <summary>Gets or sets whether it cannot reach the other members.</summary>
    public bool IsPartitioned { get; set; }

    private RoleName Instance => Db.On(Node);

    public void Crash()
    {
        (IsUp, View) = (false, ClusterView.Empty);
        Server.Kill();
        Owner.Forget();
    }

    public void Refresh() => View = IsIsolated ? View : _storm.Store.View;

    /// <summary>Returns whether the write is known to have succeeded. It also compares one placement.</summary>
    public bool Commit(RoleName role, Func<ClusterView, long, ClusterView> change, Func<ClusterView, bool>? also = null)
    {
        var judged = View.Placements.GetValueOrDefault(role).Revision;
        var isDone =
            !IsIsolated
            && _storm.Store.Commit(
                now => now.Placements.GetValueOrDefault(role).Revision == judged && also?.Invoke(now) != false,
                change
            );
        if (isDone)
            Refresh();
        return isDone;
    }

    public Placement? Owned(RoleName role) =>
        View.Placements.GetValueOrDefault(role).Value is { IsFree: false } placement
        && (placement.Owner, placement.OwnerIncarnation) == (Node, Incarnation)
            ? placement
            : null;

    public void Release(Placement placement)
    {
        var released = placement with { Phase = PlacementPhase.Released };
        Commit(placement.Role, (view, revision) =>
            view with
            {
                Placements = view.Placements.SetItem(placement.Role, new(released, revision)),
            }
        );
    }

    public void Plan()
    {
        var judged = View;
        foreach (var step in Planner.Plan(judged, _storm.Observe(judged)).Steps.OfType<PlanStep.Place>().Take(1))
        {
            Commit(
                step.Next.Role,
                (view, revision) => view.Apply(step, revision),
                now =>
                    now.PlannerRevision == judged.PlannerRevision
                    && (
                        step.JudgedReplication is not { } record
                        || record == now.Replications.GetValueOrDefault(Db).Revision
                    )
            );
        }
    }

    public void Report()
    {
        if (Owned(Instance) is not { Phase: PlacementPhase.Assigned })
            return;

        var copy = Server.Copy;
        var report = new MemberReport
        {
            Incarnation = Incarnation,
            At = _storm.Wall,
            State =
                Server.IsWritable ? MemberState.Primary
                : Server.IsRunning ? MemberState.Standby
                : MemberState.Stopped,
            SystemId = copy?.SystemId,
            CopyId = copy?.Copy.Id,
            Position = copy?.Position,
            ReplayLsn = Server.IsWritable ? null : copy?.Position.Lsn,
            Standbys = Server.Links(Server.Names),
        };
        var last = View.Members.GetValueOrDefault(Instance).Revision;
        Commit(
            Instance,
            (view, revision) => view with { Members = view.Members.SetItem(Instance, new(report, revision)) },
            now => now.Members.GetValueOrDefault(Instance).Revision == last
        );
    }

    /// <summary>One step towards a running standby that has all of the primary's WAL.</summary>
    public void Follow()
    {
        if (Owned(Instance) is not { } placement)
            return;

        if (placement.Phase == PlacementPhase.Releasing)
        {
            Server.Kill();
            Release(placement);
        }
        else if (Server is { CopyId: not null, IsRunning: false })
        {
            Server.IsRunning = true;
        }
        else if (Upstream() is { } primary)
        {
            if (Server.CopyId is null)
                Clone(primary);
            else if (Server.SystemId == primary.SystemId && Server.IsPrefixOf(primary))
                Stream(primary, _storm.Random.Next(6));
            else
                Server.Wipe(); // A rewind gives up the copy's identity first, so it is modelled as a clone.
        }
    }

    public void Stream(ModelServer primary, int records)
    {
        Server.Wal.AddRange(primary.Wal.Skip(Server.Wal.Count).Take(records));
        primary.Flushed[Node] = Server.Wal.Count;
    }

    /// <summary>The recorded primary, if it is running and can be reached.</summary>
    public ModelServer? Upstream() =>
        View.ReplicationOf(Db) is { } record
        && _storm.Members.Single(member => member.Node == record.Primary.Node) is { Server.IsWritable: true } primary
        && primary != this
        && !Server.IsWritable
        && !IsPartitioned
        && !primary.IsPartitioned
            ? primary.Server
            : null;

    // The clone may be a little behind, like one from a vault.
    private void Clone(ModelServer primary)
    {
        Server.Wal.AddRange(primary.Wal.Take(Math.Max(1, primary.Wal.Count - _storm.Random.Next(4))));
        Server.SystemId = primary.SystemId;
        var inherited = _storm.Mistake == ReplicationMistake.KeepCopyId ? _formerCopyId : null;
        Server.CopyId = _formerCopyId = inherited ?? $"copy-{_storm.NextId()}";
    }
}
