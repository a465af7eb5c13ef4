namespace Holdfast.Leash.Tests.Running;

[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class OpenFileLimitTests
{
    [RootFact]
    public async Task A_role_may_open_files_up_to_the_hard_limit()
    {
        await using var leash = await (await RunningLeash.StartBelowAsync("prlimit", "--nofile=256:2048")).ArmedAsync();

        var process = await leash.StartShellAsync("orders/web", "exec sleep 1000");

        Assert.Matches("Max open files +2048 +2048", await File.ReadAllTextAsync($"/proc/{process}/limits"));
    }
}
