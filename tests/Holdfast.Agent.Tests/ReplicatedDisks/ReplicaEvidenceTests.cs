using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Store.Registry;
using static Holdfast.Cluster.ReplicatedDisks.ReplicaState;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

/// <summary>What the rules do on node a in the situations that the random storms leave out.</summary>
[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class ReplicaEvidenceTests
{
    private static readonly DrbdState Mirrored = new(DrbdLink.Connected, DrbdDisk.UpToDate, DrbdDisk.UpToDate);
    private static readonly DrbdState Lost = new(DrbdLink.Connecting, DrbdDisk.UpToDate, DrbdDisk.Unknown)
    {
        IsPrimary = true,
    };

    [Theory]
    [InlineData("fs", 100, null)]
    [InlineData("fs", 99, CopyDoubt.RolledBack)]
    [InlineData("fs", 102, CopyDoubt.Modified)]
    [InlineData("other", 100, CopyDoubt.OtherData)]
    public void An_outdated_copy_gets_a_short_resync_only_if_it_is_as_it_left(string uuid, long head, CopyDoubt? doubt)
    {
        var plan = ReplicaRules.Next(Facts(Outdated, Current, null, new(100, 100)) with { Evidence = At(head, uuid) })!;

        Assert.Equal(doubt, plan.Record!.Copies[0].Doubt);
        Assert.Equal(doubt is null, plan.Steps is [DrbdStep.Attach]);
    }

    [Theory]
    [InlineData(false, Outdated)]
    [InlineData(true, Current)]
    public void The_only_copy_is_not_served_after_a_rollback_unless_a_recovery_wrote_it(
        bool isRewriting,
        ReplicaState state
    )
    {
        var facts = Facts(Current, Outdated, null, new(100)) with { Evidence = At(50), IsRewriting = isRewriting };

        Assert.Equal(state, ReplicaRules.Next(facts)!.Record!.Copies[0].State);
    }

    [Theory]
    [InlineData(DrbdDisk.Outdated, true)]
    [InlineData(DrbdDisk.Inconsistent, false)]
    public void A_promotion_is_forced_only_in_the_state_that_was_accepted(DrbdDisk state, bool isForced)
    {
        var facts = Facts(Current, Outdated, new(DrbdLink.StandAlone, state, DrbdDisk.Unknown), null);
        var disk = facts.Disk.With(facts.Node, facts.Own with { ForcedState = DrbdDisk.Outdated });

        var plan = ReplicaRules.Next(facts with { Disk = disk, Intent = ReplicaIntent.Promote });

        Assert.Equal(isForced, plan?.Steps.Contains(DrbdStep.PromoteForced) == true);
    }

    [Fact]
    public void A_standby_that_was_reverted_with_its_memory_is_not_promoted()
    {
        var facts = Facts(Current, Current, Mirrored, new(100)) with { Intent = ReplicaIntent.Promote };
        Assert.True(ReplicaRules.NeedsEvidence(facts));

        var plan = ReplicaRules.Next(facts with { Evidence = At(50) })!;

        Assert.Equal((Outdated, DrbdStep.Down), (plan.Record!.Copies[0].State, plan.Steps[^1]));
    }

    [Theory]
    [InlineData(true, false, 200)]
    [InlineData(true, true, 199)]
    [InlineData(false, false, 100)]
    public void The_primary_records_what_its_lost_peer_must_have(bool isFrozen, bool hasPending, long settled)
    {
        var drbd = Lost with { IsSuspended = isFrozen, HasPendingIo = hasPending };

        var plan = ReplicaRules.Next(Facts(Current, Current, drbd, new(100)) with { Evidence = At(200) })!;

        Assert.Equal(settled, plan.Record!.Copies[1].Mark!.Settled);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Losing_a_copy_that_was_just_replaced_is_no_failed_attempt(bool hasTriedResync)
    {
        var facts = Facts(Current, Outdated, Lost with { IsSuspended = true, IsResyncHeld = hasTriedResync }, null);

        var plan = ReplicaRules.Next(facts with { Disk = facts.Disk.WithResyncFrom(facts.Node, facts.Now) })!;

        Assert.Equal(hasTriedResync, plan.Record!.Pause is not null);
    }

    [Fact]
    public void A_resync_that_keeps_losing_its_link_is_retried_after_growing_pauses()
    {
        var facts = Facts(Current, Outdated, Lost with { PassesErrors = true }, null);
        facts = facts with { Disk = facts.Disk.WithResyncFrom(facts.Node, facts.Now) };
        foreach (var minutes in (int[])[1, 4, 15, 15])
        {
            var disk = ReplicaRules.Next(facts)!.Record!;
            var waiting = facts with { Disk = disk, Drbd = Lost with { Link = DrbdLink.StandAlone } };
            facts = facts with { Disk = disk, Now = facts.Now.AddMinutes(minutes) };

            Assert.Null(ReplicaRules.Next(waiting with { Now = facts.Now.AddSeconds(-1) }));
            Assert.Equal(DrbdStep.Connect, Assert.Single(ReplicaRules.Next(waiting with { Now = facts.Now })!.Steps));
        }
    }

    [Fact]
    public void A_primary_that_an_error_made_inconsistent_is_detached() =>
        Assert.Equal(
            DrbdStep.Detach,
            Assert.Single(
                ReplicaRules.Next(Facts(Current, Outdated, Lost with { Disk = DrbdDisk.Inconsistent }, null))!.Steps
            )
        );

    [Fact]
    public void A_released_record_is_unchanged_until_the_upgrade_is_finished_and_then_compared_once()
    {
        var disk = DiskScene.With(Current, Current).View.FindDisk("data")!;
        var facts = new ReplicaFacts(disk, new("a"), Lost with { IsSuspended = true }, ReplicaIntent.Keep)
        {
            Evidence = At(200),
            Format = 4,
        };
        var stored = RegistryJson.Encode(ReplicaRules.Next(facts)!.Record!, RegistryJson.Default.DiskRecord);
        Assert.DoesNotMatch(
            "mark|uuid|isChecked|Evidence|verifiedBytes",
            System.Text.Encoding.UTF8.GetString(stored.Span)
        );
        facts = facts with { Drbd = Mirrored with { IsPrimary = true } };
        Assert.Null(ReplicaRules.Next(facts));

        var upgraded = ReplicaRules.Next(facts with { Format = 5 })!.Record!;

        Assert.All(upgraded.Copies, copy => Assert.Equal(new JournalMark(199), copy.Mark));
        Assert.True(ReplicaVerifier.IsDue(facts with { Disk = upgraded }));
    }

    [Fact]
    public void A_comparison_resumes_after_its_last_segment()
    {
        var facts = Facts(Current, Current, Mirrored with { Bytes = ReplicaVerifier.SegmentBytes + 4096 }, null);
        facts = facts with { Disk = facts.Disk with { VerifyDue = facts.Now } };

        var first = RunSegment(facts);
        var second = RunSegment(facts with { Disk = first });

        Assert.Equal((ReplicaVerifier.SegmentBytes, null), (first.VerifiedBytes, first.VerifiedAt));
        Assert.Equal((0, facts.Now, null), (second.VerifiedBytes, second.VerifiedAt, second.VerifyDue));

        var running = facts with { Drbd = Mirrored with { Link = DrbdLink.Verifying } };
        Assert.False(ReplicaVerifier.MustStop(running));
        Assert.True(ReplicaVerifier.MustStop(running with { Disk = second }));

        static DiskRecord RunSegment(ReplicaFacts facts)
        {
            var verifier = new ReplicaVerifier();
            verifier.Started(facts);
            return verifier.Observe(facts)!;
        }
    }

    private static CopyEvidence At(long head, string uuid = "fs") => new(uuid, new(head - 1, head), true, true);

    private static ReplicaFacts Facts(ReplicaState own, ReplicaState peer, DrbdState? drbd, JournalMark? mark)
    {
        var disk = DiskScene.With(own, peer).View.FindDisk("data")!;
        disk = disk with
        {
            Version = DiskRecord.EvidenceVersion,
            Uuid = "fs",
            Copies =
            [
                .. disk.Copies.Select(copy => copy with { Mark = mark, CurrentUntil = DateTimeOffset.UnixEpoch }),
            ],
        };
        return new(disk, new("a"), drbd, ReplicaIntent.Keep) { Now = DateTimeOffset.UnixEpoch };
    }
}
