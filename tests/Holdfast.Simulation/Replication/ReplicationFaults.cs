using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using static Holdfast.Simulation.Replication.ReplicationStorm;

namespace Holdfast.Simulation.Replication;

/// <summary>Causes and heals the faults of one seed.</summary>
internal sealed class ReplicationFaults(ReplicationStorm storm)
{
    private ClusterView? _backup;

    private ModelStore Store => storm.Store;

    public void Cause(ModelMember member)
    {
        switch (storm.Random.Next(20))
        {
            case < 3:
                member.Crash();
                break;
            case < 5:
                member.IsIsolated = true;
                break;
            case < 9:
                member.IsPartitioned = true;
                break;
            case < 11:
                member.Server.Kill();
                break;
            case 11:
                member.Owner.Forget();
                break;
            case 12:
                member.Server.Kill();
                member.Owner.GiveUp();
                break;
            case < 15:
                Move(member);
                break;
            case 15:
                SetIntent(member, NodeIntent.Draining);
                break;
            case 16 when storm.Members.Exists(other => other != member && other.Server.CopyId is not null):
                member.Server.Wipe();
                break;
            case 17:
                _backup = Store.View;
                break;
            case 18:
                RestoreStore();
                break;
        }
    }

    public void Heal(ModelMember member)
    {
        (member.IsIsolated, member.IsPartitioned) = (false, false);
        if (Store.View.Nodes.GetValueOrDefault(member.Node).Value?.Intent != NodeIntent.Active)
            SetIntent(member, NodeIntent.Active);
        if (member.IsUp && Store.View.IsThere(member.Node))
            return;

        member.Crash();
        member.IsUp = true;
        member.Incarnation++;
        SetLease(member, LeaseState.Live);
    }

    /// <summary>Ends the lease of a node that cannot renew it. Its leash has killed everything by then.</summary>
    public void ExpireLease(ModelMember member)
    {
        if (member is { IsUp: true, IsIsolated: false } || !Store.View.IsThere(member.Node))
            return;
        if (storm.Mistake != ReplicationMistake.PromoteBeforeLeaseEnds)
            member.Crash();
        SetLease(member, LeaseState.Ended);
    }

    /// <summary>The administrator forces a promotion, but only when wiped directories have left no other way.</summary>
    public void ForceIfUnavoidable()
    {
        var view = Store.View;
        if (view.ReplicationOf(Db) is not { } record)
            return;

        var copies = storm.Members.Select(member => member.Server.Copy).OfType<CopyState>().ToList();

        // A new clone can be recorded on the connection of the copy that it replaced. The floor LSN then refuses it.
        var safe = record
            .Synchronous.Where(standby =>
                copies.Exists(one => one.Copy == standby && one.Position.Lsn >= record.FloorLsn)
            )
            .Append(record.Primary)
            .Concat(record.CleanStop?.Holders ?? []);
        var isStuck = PromotionRules.IsStale(view, Db, record)
            ? copies.Count < storm.Members.Count || copies.Exists(copy => copy.SystemId != record.SystemId)
            : !copies.Exists(copy => safe.Contains(copy.Copy));
        var node = copies.MaxBy(copy => (copy.Position.Timeline, copy.Position.Lsn))!.Copy.Node;
        if (
            !isStuck
            || Planner.Plan(view, storm.Observe(view)).Waiting.GetValueOrDefault(Db)?.Rule != "no-safe-copy"
            || view.CopyOn(Db, node) is null
        )
            return;

        var forced = PromotionRules.Force(view, Db, node);
        Store.Write((now, revision) => now with { Replications = now.Replications.SetItem(Db, new(forced, revision)) });
    }

    private void Move(ModelMember target)
    {
        try
        {
            var step = Planner.PlanMove(Store.View, storm.Observe(Store.View), Db, target.Node);
            Store.Write((view, revision) => view.Apply(step, revision));
        }
        catch (HoldfastException refusal) when (refusal.Code is "role.not-online" or "node.not-eligible")
        {
            // Most random requests come at a bad time.
        }
    }

    // Forced promotions skip ten timelines, which covers no backup that is older than that.
    private void RestoreStore()
    {
        if (_backup?.ReplicationOf(Db) is not { } old || Store.View.ReplicationOf(Db)!.Timeline - old.Timeline > 5)
            return;

        var settings = Store.View.Settings!;
        if (storm.Mistake != ReplicationMistake.TrustRestoredRecord)
            settings = settings with { Generation = settings.Generation + 1 };
        Store.Restore(_backup with { Settings = settings });
        _backup = null;
        foreach (var member in storm.Members)
        {
            member.Crash();
            SetLease(member, LeaseState.Ended);
        }
    }

    private void SetIntent(ModelMember member, NodeIntent intent)
    {
        var node = new NodeRecord
        {
            Name = member.Node,
            Kind = NodeKind.Member,
            Voter = false,
            Address = "10.0.0.1",
            ApiPort = 7443,
            Intent = intent,
            CertificateFingerprint = "",
        };
        Store.Write((view, revision) => view with { Nodes = view.Nodes.SetItem(member.Node, new(node, revision)) });
    }

    private void SetLease(ModelMember member, LeaseState state)
    {
        var lease = new LeaseRecord
        {
            Node = member.Node,
            Incarnation = member.Incarnation,
            Nonce = "",
            Duration = TimeSpan.FromSeconds(1),
            Margin = TimeSpan.FromSeconds(1),
            State = state,
            BootId = "",
        };
        Store.Write((view, revision) => view with { Leases = view.Leases.SetItem(member.Node, new(lease, revision)) });
    }
}
