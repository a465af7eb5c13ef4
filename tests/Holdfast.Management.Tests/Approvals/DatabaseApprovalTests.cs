using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Management.Approvals;

namespace Holdfast.Management.Tests.Approvals;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class DatabaseApprovalTests
{
    [Fact]
    public async Task A_forced_promotion_a_reinit_and_a_real_change_can_require_approval()
    {
        Assert.Equal("database.promote", await ActsOfAsync(ReplicatedDatabaseApi.Promote, "?dryRun=true"));
        Assert.Equal("database.reinit", await ActsOfAsync(ReplicatedDatabaseApi.Reinit, "?dryRun=true"));
        Assert.Equal("declaration.change", await ActsOfAsync(ReplicatedDatabaseApi.Update, "?dryRun=false"));
        Assert.Equal("", await ActsOfAsync(ReplicatedDatabaseApi.Update, "?dryRun=true"));
    }

    private static async Task<string> ActsOfAsync(Contract contract, string query)
    {
        Dictionary<string, string> names = new() { ["role"] = "orders" };
        var request = new AskedRequest(contract.Method, contract.RestPath, "", query, names, null, []);

        // These requests need no policies, users or settings.
        var impact = await new RequestJudge(null!, null!, null!, null!).JudgeAsync(request, contract, null!, default);

        Assert.True(impact.Acts.IsEmpty || impact.What.EndsWith("orders", StringComparison.Ordinal), impact.What);
        return string.Join(' ', impact.Acts.Select(act => act.Name));
    }
}
