using Xunit.Abstractions;

namespace Holdfast.Management.Tests.ProtectionCampaign;

/// <summary>
/// The protection simulation could share a mistake with the product. So short sequences of its steps also run on the
/// real program, and restic and restores judge the result.
/// </summary>
[Tier(Tier.Integration), Area(Area.BackupCampaigns)]
public sealed class ProtectionCampaignTests(ITestOutputHelper output)
{
    private const int Steps = 25;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.IsLong ? 10 : 1)];

    [RootTheory]
    [MemberData(nameof(Seeds))]
    [Slow]
    public async Task Random_changes_remove_exactly_what_no_policy_keeps(int seed)
    {
        await using var site = new CampaignSite();
        await site.StartAsync();
        var record = new CampaignRecord();
        var (steps, judge) = (new CampaignSteps(site, record, new(seed)), new CampaignJudge(site, record));
        for (var number = 1; number <= Steps; number++)
        {
            var (text, perform) = steps.Choose();
            output.WriteLine($"{number}. {text}");
            perform();
            await judge.CheckAsync();
        }

        steps.Prune();
        judge.CheckRestores();
    }
}
