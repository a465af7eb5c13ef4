using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using static Holdfast.Simulation.Replication.ReplicationMistake;
using static Holdfast.Simulation.Replication.ReplicationStorm;

namespace Holdfast.Simulation.Replication;

/// <summary>What a member does while it owns the role, one interruptible step at a time.</summary>
internal sealed class ModelOwner(ReplicationStorm storm, ModelMember member)
{
    private ReplicationRecord? _claim;
    private SynchronousStep? _previous;

    private ModelServer Server => member.Server;

    /// <summary>The agent is replaced.</summary>
    public void Forget() => (_claim, _previous) = (null, null);

    public void Step()
    {
        if (member.Owned(Db) is not { } placement)
            return;

        if (placement.Phase == PlacementPhase.Releasing)
            Stop(placement);
        else if (Server.IsWritable)
            KeepStandbys();
        else if (
            _claim is not null
            && _claim.Epoch == placement.Epoch
            && _claim.Primary == Server.Copy?.Copy
            && Server.IsRunning
        )
            Promote(_claim);
        else
            Claim(placement);
    }

    public void GiveUp()
    {
        if (member.Owned(Db) is not { } placement)
            return;

        var status = new RoleStatus
        {
            Role = Db,
            Node = member.Node,
            Epoch = placement.Epoch,
            State = OnlineState.Failed,
            GivenUp = true,
            Reason = "It cannot be promoted.",
        };
        member.Commit(Db, (view, revision) =>
            view with
            {
                Statuses = view.Statuses.SetItem(Db, new(status, revision)),
            }
        );
    }

    private void Claim(Placement placement)
    {
        Forget();
        if (Server.Copy is not { } copy)
        {
            if (PromotionRules.WhyNotCreate(member.View, Db, member.Node) is not null)
            {
                GiveUp();
                return;
            }

            (Server.CopyId, Server.SystemId) = ($"copy-{storm.NextId()}", $"system-{storm.NextId()}");
            Server.Wal.Add(new(storm.NextId(), 1));
        }
        else if (PromotionRules.Judge(member.View, Db, copy, placement.Kind).Kind is not { } kind)
        {
            GiveUp();
        }
        else if (Server.IsRunning)
        {
            var claim = PromotionRules.Claim(member.View, Db, copy, kind, placement.Epoch, storm.Wall);
            _claim = Write(claim) ? claim : null;
        }
    }

    private void Promote(ReplicationRecord claim)
    {
        Server.Configured = SynchronousRules.NamesAtPromotion(
            storm.Spec,
            claim,
            SynchronousRules.Standbys(member.View, Db, member.Node)
        );
        Server.Names = storm.Mistake == PromoteBeforeNaming ? [] : Server.Configured;
        var timeline = storm.Mistake == IgnoreClaimedTimeline ? Server.Position.Timeline + 1 : claim.Timeline;
        Server.Wal.Add(new(storm.NextId(), timeline));
        (Server.IsWritable, Server.EndOfRecovery, _claim) = (true, Server.Wal.Count, null);
        storm.Checker.Promoted(Server, claim.Promotions[0].Kind, storm.Members.Select(one => one.Server));
    }

    private void KeepStandbys()
    {
        var record = member.View.ReplicationOf(Db)!;
        var names = storm.Mistake == RecordBeforeSettingApplies ? Server.Configured : Server.Names;
        var links = Server.Links(names);
        if (
            !Server.AdmitsClients
            && (
                storm.Mistake == AdmitBeforeCatchUp
                || SynchronousRules.MayAdmitClients(record, links, Server.EndOfRecovery)
            )
        )
        {
            Server.AdmitsClients = true;
            storm.Checker.Promise(Server, Server.EndOfRecovery);
        }

        if (!names.SequenceEqual(Server.Configured))
            return; // The reload is still under way.

        var sample = new PrimarySample(names, links, storm.Mistake == RecordBeforeFlush ? 0 : Server.Wal.Count);
        _previous = SynchronousRules.Next(
            storm.Spec,
            record,
            sample,
            SynchronousRules.Standbys(member.View, Db, member.Node),
            _previous
        );
        if (_previous is SynchronousStep.Widen widen)
            Server.Configured = widen.Names;
        if (_previous is not SynchronousStep.Commit commit)
            return;

        var isSkipped =
            storm.Mistake == NarrowWithoutWrite && commit.Record.Synchronous.SequenceEqual(record.Synchronous);
        if (isSkipped || Write(commit.Record) || storm.Mistake == NarrowBeforeRecord)
            Server.Configured = commit.Names;
    }

    private void Stop(Placement placement)
    {
        Forget();
        if (!Server.IsWritable)
        {
            member.Release(placement);
            return;
        }

        Server.Wal.Add(new(storm.NextId(), Server.Position.Timeline));
        var connected = storm
            .Members.Where(one => one.Server.IsRunning && one.Upstream() == Server && one.Server.IsPrefixOf(Server))
            .ToList();
        foreach (var standby in connected.Where(_ => storm.Random.Next(4) > 0))
            standby.Stream(Server, int.MaxValue);

        var position = storm.Mistake == AssumeShutdownRecord ? Server.Position with { Lsn = 0 } : Server.Position;
        var holders = connected.Where(one => one.Server.Wal.Count >= position.Lsn).Select(one => one.Server.Copy!.Copy);
        Server.Kill();
        Write(member.View.ReplicationOf(Db)! with { CleanStop = new(position, [.. holders]) });
    }

    private bool Write(ReplicationRecord record)
    {
        var judged = member.View.Replications.GetValueOrDefault(Db).Revision;
        return member.Commit(
            Db,
            (view, revision) =>
            {
                if (record.Timeline != view.ReplicationOf(Db)?.Timeline)
                    storm.Checker.Claimed(record.Promotions[0].Kind);
                return view with { Replications = view.Replications.SetItem(Db, new(record, revision)) };
            },
            now => now.Replications.GetValueOrDefault(Db).Revision == judged
        );
    }
}
