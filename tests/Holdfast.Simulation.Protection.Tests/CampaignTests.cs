using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Checks;
using Holdfast.Simulation.Protection.Steps;

namespace Holdfast.Simulation.Protection.Tests;

[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class CampaignTests
{
    [Fact]
    public void A_year_of_changes_and_faults_breaks_no_invariant()
    {
        var result = Campaign.Run(first: 1, Tier.IsLong ? 200 : 3);

        Assert.True(result.Failure is null, result.ToString());
        Assert.DoesNotContain(0, (long[])[result.Counts.Expired, result.Counts.Previewed, result.Counts.ClosedAlerts]);
        if (!Tier.IsLong)
            return;
        Assert.DoesNotContain(0, (long[])[result.Counts.Copied, result.Counts.Missing, result.Counts.CopiedBack]);
        Assert.Equal(StepKind.All.Select(kind => kind.Name).Order(StringComparer.Ordinal), result.Counts.Steps.Keys);
    }

    [Theory]
    [InlineData(191)] // A vault is replaced before the upgrade, and two policies share a database in it.
    [InlineData(241)] // A base backup with a wrong time is copied behind a manual one.
    [InlineData(295)] // A log job is redirected to an older copy of its vault.
    [InlineData(411)] // A copy is rolled back before a listing has seen its newest log.
    [InlineData(639)] // Counted rules were written into the prune job of a database before the upgrade.
    [Slow]
    public void A_rare_sequence_of_steps_breaks_no_invariant(int seed) =>
        Assert.Null(Scenario.Of(seed).Play(Mistake.None).Failure);

    [Theory]
    [InlineData(Mistake.PruneIgnoresOtherPolicies, Invariant.KeptStays)]
    [InlineData(Mistake.JobsStayAtOldVault, Invariant.JobsMatchPolicies)]
    [InlineData(Mistake.VerdictTrustsRuns, Invariant.ProtectedRestores)]
    [InlineData(Mistake.RenameStartsNewHistory, Invariant.ManagedOrListed)]
    [InlineData(Mistake.RecoveryIgnoresForks, Invariant.RecoveryReachesPoint)]
    [InlineData(Mistake.LostMountUnnoticed, Invariant.ProtectedRestores)]
    [InlineData(Mistake.ReadErrorIsOutage, Invariant.ProtectedRestores)]
    [Slow]
    internal void A_fault_of_the_release_that_is_put_back_is_found(Mistake mistake, Invariant broken) =>
        Assert.Contains(Enumerable.Range(1, 30), seed => Scenario.Of(seed).Play(mistake).Failure?.Invariant == broken);

    [Fact]
    [Slow]
    public void A_failing_seed_is_reduced_to_the_same_few_steps_each_time()
    {
        var result = Campaign.Run(first: 1, count: 30, Mistake.JobsStayAtOldVault);

        Assert.InRange(result.Failure!.Steps.Count, 2, 4);
        Assert.Equal(
            result.ToString(),
            Campaign.Run(result.FailingSeed!.Value, 1, Mistake.JobsStayAtOldVault).ToString()
        );
    }
}
