namespace Holdfast.Leash.Tests.Running;

/// <summary>By what the kernel chooses whom it ends when memory runs out.</summary>
[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class MemoryTests
{
    /// <summary>Stands for the -900 of the service, which in a container root may not set.</summary>
    private const string OfTheLeash = "500";

    [RootFact]
    public async Task Etcd_is_spared_like_the_leash_and_what_belongs_to_a_role_is_as_good_as_any_other_program()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        await File.WriteAllTextAsync($"/proc/{leash.ProcessId}/oom_score_adj", OfTheLeash);

        var role = await leash.StartShellAsync("orders/web", "exec sleep 1000", user: "nobody");
        var etcd = await leash.StartShellAsync("@etcd", "exec sleep 1000");
        var ran = await leash.Client.RunAsync(new() { Unit = "orders/script", Warrant = leash.Warrant(), Command = ["cat", "/proc/self/oom_score_adj"], User = "nobody", Timeout = TimeSpan.FromSeconds(20) }, default);

        Assert.Equal("0", (await File.ReadAllTextAsync($"/proc/{role}/oom_score_adj")).Trim());
        Assert.Equal("0", ran.Output.Trim());
        Assert.Equal(OfTheLeash, (await File.ReadAllTextAsync($"/proc/{etcd}/oom_score_adj")).Trim());
    }
}
