using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

/// <summary>Other programs write to the machine's /run too, and can fill it.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class FullRunFolderTests
{
    [RootFact]
    public async Task What_could_not_be_taken_back_is_refused_and_nothing_else_ends()
    {
        await using var leash = await (await RunningLeash.StartInSmallRunFolderAsync()).ArmedAsync();
        var web = await leash.StartShellAsync("orders/web", "exec sleep 1000");
        await FillAsync(leash);

        await ProcessUnitTests.Refused("leash.failed", () => AddAsync(leash, "first", "10.9.8.1/24"));
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.CloseEpochAsync("shop", new(1, 1), default));

        Assert.True(RunningLeash.IsAlive(web));
        Assert.Equal(["orders/web"], (await leash.Client.GetStateAsync(default)).Units.Select(unit => unit.Unit));
        Assert.DoesNotContain("10.9.8.", await AddressesAsync(leash), StringComparison.Ordinal);
        Free(leash);
        await AddAsync(leash, "first", "10.9.8.1/24");
        await leash.Client.CloseEpochAsync("shop", new(1, 1), default);
        await ProcessUnitTests.Refused("leash.epoch-closed", () => leash.StartShellAsync("shop/web", "true"));
    }

    [RootFact]
    public async Task A_line_that_had_no_room_does_not_hide_the_next_from_a_successor()
    {
        await using var leash = await (await RunningLeash.StartInSmallRunFolderAsync()).ArmedAsync();
        await AddAsync(leash, "first", "10.9.8.1/24");
        await FillAsync(leash);

        // The list's last page has room for a part of this, and then for a short one.
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.RunAsync(
            new() { Unit = "orders/agent", Warrant = leash.Warrant(), Command = ["true"], Revocations = [Revocations.File("/" + new string('x', 5000))], Timeout = TimeSpan.FromSeconds(20) }, default));
        await AddAsync(leash, "second", "10.9.8.2/24");
        await leash.Client.RemoveAddressAsync("orders/first", default);

        Assert.Contains("address\ttest0\t10.9.8.2/24", await File.ReadAllLinesAsync(Path.Combine(leash.RunDirectory, "revoke")));
        Assert.DoesNotContain("10.9.8.1/", await AddressesAsync(leash), StringComparison.Ordinal);
    }

    private static Task FillAsync(RunningLeash leash) => leash.ToolAsync("sh", "-c", $"cat /dev/zero >'{leash.RunDirectory}/filler' 2>/dev/null || true");

    private static void Free(RunningLeash leash) => File.Delete(Path.Combine(leash.RunDirectory, "filler"));

    private static Task AddAsync(RunningLeash leash, string name, string address) => leash.Client.AddAddressAsync(new($"orders/{name}", leash.Warrant(), "test0", address, ""), default);

    private static Task<string> AddressesAsync(RunningLeash leash) => leash.ToolAsync("ip", "-o", "address", "show");
}
