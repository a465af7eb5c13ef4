namespace Holdfast.Leash.Tests.Running;

/// <summary>The host's own address, in the same subnet as a role's, with <c>promote_secondaries=0</c>.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class HostAddressTests
{
    private const int SigStop = 19;
    private const string DisablePromotion =
        "for i in all test0; do echo 0 >/proc/sys/net/ipv4/conf/$i/promote_secondaries; done";
    private const string IfUp = "ip address add 10.77.0.1/24 dev test0; ip route add default via 10.77.0.254";

    [RootFact]
    public async Task After_ifdown_and_ifup_the_host_address_is_the_source_again_and_survives_a_move()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await ShellAsync(leash, IfUp);
        await AddAsync(leash, "orders/ip", "10.77.0.5/24");
        await AddAsync(leash, "orders/second", "10.77.0.6/24");

        await ShellAsync(leash, $"{DisablePromotion}; ip -4 address flush dev test0");
        await UntilAsync(leash, "ip address", text => text.Contains("10.77.0.6/", StringComparison.Ordinal));
        await ShellAsync(leash, IfUp);
        await UntilAsync(leash, "ip route", text => text.Contains("src 10.77.0.1", StringComparison.Ordinal));
        await UntilAsync(leash, "ip address", text => text.Split("inet 10.77.").Length == 4);
        await leash.Client.RemoveAddressAsync("orders/ip", default);
        await leash.Client.RemoveAddressAsync("orders/second", default);

        Assert.Contains("10.77.0.1/24", await ShellAsync(leash, "ip address"), StringComparison.Ordinal);
        Assert.Contains("default via 10.77.0.254", await ShellAsync(leash, "ip route"), StringComparison.Ordinal);
    }

    [RootFact]
    public async Task The_host_address_survives_when_the_kernel_expires_a_primary_role_address()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await ShellAsync(leash, DisablePromotion);
        await AddAsync(leash, "orders/ip", "10.77.0.5/24");

        leash.Signal(SigStop);
        await ShellAsync(leash, IfUp);
        await UntilAsync(leash, "ip address", text => !text.Contains("10.77.0.5/", StringComparison.Ordinal));

        Assert.Contains("10.77.0.1/24", await ShellAsync(leash, "ip address"), StringComparison.Ordinal);
    }

    [RootFact]
    public async Task The_host_address_survives_when_a_sweep_deletes_a_primary_role_address()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await AddAsync(leash, "orders/ip", "10.77.0.5/24");
        await leash.KillAsync();
        await ShellAsync(leash, $"ip address replace 10.77.0.5/24 dev test0; {DisablePromotion}; {IfUp}");

        await leash.SweepAsync();

        var addresses = await ShellAsync(leash, "ip address");
        Assert.DoesNotContain("10.77.0.5/", addresses, StringComparison.Ordinal);
        Assert.Contains("10.77.0.1/24", addresses, StringComparison.Ordinal);
    }

    private static Task AddAsync(RunningLeash leash, string unit, string address) =>
        leash.Client.AddAddressAsync(new(unit, leash.Warrant(), "test0", address, "tag"), default);

    private static Task<string> ShellAsync(RunningLeash leash, string script) => leash.ToolAsync("sh", "-ec", script);

    private static Task UntilAsync(RunningLeash leash, string script, Func<string, bool> condition) =>
        RunningLeash.EnforcedAsync(() => condition(ShellAsync(leash, script).Result));
}
