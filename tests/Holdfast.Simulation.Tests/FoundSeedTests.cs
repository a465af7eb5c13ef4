using Holdfast.Simulation.Campaigns;

namespace Holdfast.Simulation.Tests;

/// <summary>Seeds that once found a bug. What each found is also a test of its own where it was mended, since another change may give the seed another story.</summary>
[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class FoundSeedTests
{
    [Theory]
    [InlineData(77, "A leash stood still between saying that the lease is over and ending what ran; the second killer took its word for done.")]
    [InlineData(553, "Two machines of one name minted the same incarnation after its predecessor was ended, and renewed it in turns.")]
    [InlineData(2355, "A leash that had stood still made a start for which its agent did not wait any more; the role that was to leave could never be given up.")]
    [InlineData(4125, "A leash stood still under an agent that had started while the store had no majority, and did not know yet what was armed.")]
    [InlineData(709, "A leash that stood still until shortly after its deadline began its sweep late; only a reset keeps K then.")]
    [InlineData(6, "A standby whose view was behind was given control, and ended a role that it had not heard of.")]
    public void A_seed_that_found_a_bug_finds_none(long seed, string found)
    {
        Assert.NotEmpty(found);

        Storm.Play(seed, failsafe: false);
    }
}
