using Xunit.Abstractions;

namespace Holdfast.Reliability.Tests.Campaigns;

/// <summary>HOLDFAST_SEED selects other choices. The order in which the programs run depends on the machine.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed class MixedBuildCampaignTests(ITestOutputHelper output)
{
    [Fact]
    [Slow]
    public async Task This_build_a_release_and_restic_share_a_vault_through_kills_and_lose_nothing()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("HOLDFAST_SEED"), out var given) ? given : 1;
        var rounds = Tier.Rounds(inGate: 4, inArea: 40);
        using var campaign = new MixedBuildCampaign(seed, output);
        await campaign.PrepareAsync();

        for (var round = 0; round < rounds; round++)
            await campaign.RoundAsync();

        await campaign.VerifyAsync();
        output.WriteLine($"HOLDFAST_SEED={seed}: {campaign.Kills} kills in {rounds} rounds.");
        Assert.True(campaign.Kills >= rounds, $"Only {campaign.Kills} commands were killed.");
    }
}
