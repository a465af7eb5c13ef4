using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Jobs;

/// <summary>An attempt is over when nothing of it can run any more, and not a moment before: its lock on a vault is taken away for that.</summary>
[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class AttemptNameTests
{
    private static readonly Scene AtWork = Of("a", "b").Job("tidy").OnlineOn("tidy", "a").Working("tidy");

    private static readonly AttemptName Attempt = new("id", R("tidy"), "run", AtWork.PlacementOf("tidy").Epoch, "n");

    [Fact]
    public void It_is_not_over_while_its_owner_may_live_or_leaves()
    {
        Assert.False(IsOver(AtWork));
        Assert.False(IsOver(AtWork.After(TimeSpan.FromHours(1)))); // Silence is judged by the planner, which then ends the lease.
        Assert.False(IsOver(AtWork.Place("tidy", p => p with { Phase = PlacementPhase.Releasing })));
        Assert.False(IsOver(AtWork.Lease("a", lease => lease with { State = LeaseState.Closing })));
    }

    [Fact]
    public void It_is_over_once_its_epoch_is_closed_or_its_owners_lease_is()
    {
        Assert.True(IsOver(AtWork.Released("tidy")));
        Assert.True(IsOver(AtWork.OwnedBy("tidy", "b")));
        Assert.True(IsOver(AtWork.Lease("a", lease => lease with { State = LeaseState.Ended })));
        Assert.True(IsOver(AtWork.Lease("a", lease => lease with { Incarnation = 2 })));
    }

    [Theory]
    [InlineData(JobState.Running, "n", false)]
    [InlineData(JobState.Running, "another", true)]
    [InlineData(JobState.Resuming, "n", true)]
    [InlineData(JobState.Failed, "n", true)]
    public void Its_own_agent_says_so_when_the_worker_has_ended(JobState state, string nonce, bool isOver)
    {
        var ledger = AtWork.View.Ledgers[R("tidy")].Value;
        var row = ledger.Runs[0] with { State = state };

        Assert.Equal(isOver, Attempt.IsOver(AtWork.PlacementOf("tidy"), null, ledger with { Runs = [row with { Attempt = row.Attempt! with { Nonce = nonce } }] }));
    }

    [Fact]
    public void What_nobody_knows_anything_of_is_not_over()
    {
        Assert.False(Attempt.IsOver(null, null, null));
        Assert.False(Attempt.IsOver(AtWork.PlacementOf("tidy"), null, JobLedger.New(R("tidy"), Noon)));
        Assert.False((Attempt with { Epoch = Attempt.Epoch.Next(1) }).IsOver(AtWork.PlacementOf("tidy"), null, AtWork.View.Ledgers[R("tidy")].Value));
    }

    [Fact]
    public void Its_name_can_be_read_again_and_nothing_else_is_taken_for_one()
    {
        Assert.True(AttemptName.TryParse(Attempt.ToString(), out var read));
        Assert.Equal(Attempt, read);
        foreach (var other in (string[])["", "id/tidy/run/1.1", "id/Tidy!/run/1.1/n", "id/tidy/run/one/n", "id/tidy/run/1.1/n/x"]) Assert.False(AttemptName.TryParse(other, out _), other);
    }

    private static bool IsOver(Scene scene) => Attempt.IsOver(scene.PlacementOf("tidy"), scene.View.Leases[N("a")].Value, scene.View.Ledgers[R("tidy")].Value);
}
