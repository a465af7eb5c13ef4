using System.Globalization;
using Holdfast.Management.Tests.Service;
using Xunit.Abstractions;

namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>
/// An administrator changes a cluster sync at random while users edit its files. HOLDFAST_SEED selects seeds, such as
/// 7 or 1,2,3, and HOLDFAST_ROUNDS the number of steps.
/// </summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SyncCampaignTests(DevService dev, ITestOutputHelper output) : IClassFixture<DevService>
{
    private const int GateSeed = 1;

    public static TheoryData<int> Seeds =>
        Environment.GetEnvironmentVariable("HOLDFAST_SEED") is { Length: > 0 } given
            ? [.. given.Split(',').Select(seed => int.Parse(seed, CultureInfo.InvariantCulture))]
        : Tier.IsLong ? [.. Enumerable.Range(1, 10)]
        : [GateSeed];

    [RootTheory]
    [MemberData(nameof(Seeds))]
    public async Task Random_changes_to_a_sync_lose_no_edit(int seed)
    {
        var record = new EditRecord();
        await using var sync = new CampaignSync(dev, $"campaign-{seed}", record, output.WriteLine);
        var steps = new AdministratorSteps(sync, record, new(seed), output.WriteLine);
        await steps.BeginAsync();
        for (var number = 1; number <= Tier.Rounds(inGate: 4, inArea: 15); number++)
        {
            await steps.PerformAsync(number);
            await sync.SettleAsync();
        }

        await sync.ResumeAsync();
        await sync.SettleAsync();
        output.WriteLine($"{record.Count} edits are in service.");
    }
}
