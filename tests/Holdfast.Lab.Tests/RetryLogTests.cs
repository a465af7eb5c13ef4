using Holdfast.Lab.Clusters;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.Lab.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class RetryLogTests
{
    private static readonly CommandResult Elsewhere = new(4, "error: web is online on c. [role.elsewhere]");

    [Fact]
    public void A_retry_without_a_fault_fails_the_test()
    {
        var log = new RetryLog(summaryFile: null) { RequiresFault = true };

        var refusal = Assert.Throws<UnprovokedRetryException>(() =>
            log.Add("role.elsewhere", ["role", "move", "web"], Elsewhere, hasFault: false)
        );

        Assert.Contains("web is online on c", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Retries_during_set_up_and_after_a_fault_are_recorded()
    {
        using var directory = new TempDirectory();
        var log = new RetryLog(directory["retries"]);

        log.Add("store.unavailable", ["node", "join", "--token", "secret"], Elsewhere, hasFault: false);
        log.RequiresFault = true;
        log.Add("role.elsewhere", ["role", "move", "web"], Elsewhere, hasFault: true);

        Assert.Equal(
            [
                "holdfast node join, store.unavailable, during set-up",
                "holdfast role move, role.elsewhere, after a fault",
            ],
            File.ReadAllLines(directory["retries"])
        );
    }
}
