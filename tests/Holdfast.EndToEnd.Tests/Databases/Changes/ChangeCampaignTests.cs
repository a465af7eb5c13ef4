using System.Globalization;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Databases.Changes;

/// <summary>HOLDFAST_SEED selects seeds, separated by commas, and HOLDFAST_ROUNDS the number of steps.</summary>
[Tier(Tier.Lab), Area(Area.PostgresFaults)]
public sealed class ChangeCampaignTests(FourDatabaseNodes lab, ITestOutputHelper output)
    : IClassFixture<FourDatabaseNodes>
{
    public static TheoryData<int> Seeds =>
        [
            .. Environment.GetEnvironmentVariable("HOLDFAST_SEED") is { Length: > 0 } given
                ? given.Split(',').Select(seed => int.Parse(seed, CultureInfo.InvariantCulture))
                : Enumerable.Range(1, 10),
        ];

    [DatabaseTheory]
    [Slow]
    [MemberData(nameof(Seeds))]
    public async Task Every_acknowledged_row_stays_in_service_through_random_changes(int seed)
    {
        await using var admin = new DatabaseAdministrator(lab, $"seed{seed}");

        await new ChangeCampaign(lab, admin, new Random(seed), output).RunAsync(Tier.Rounds(inGate: 15, inArea: 15));
    }

    private sealed class DatabaseTheoryAttribute : TheoryAttribute
    {
        public DatabaseTheoryAttribute() => Skip = new DatabaseFactAttribute().Skip;
    }
}
