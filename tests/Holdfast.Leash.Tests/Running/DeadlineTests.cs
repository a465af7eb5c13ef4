using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

[Collection("leash")]
[Tier(Tier.Integration), Area(Area.Cluster)]
public sealed class DeadlineTests
{
    [RootFact]
    public async Task At_the_deadline_everything_of_every_role_ends_without_any_agent_and_infrastructure_stays()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync(TimeSpan.FromSeconds(3));
        var etcd = await leash.StartShellAsync("@etcd", "exec sleep 1000");
        var daemon = await leash.StartDaemonisingAsync();
        var other = await leash.StartShellAsync("files/server", "trap '' TERM INT HUP; while :; do sleep 1; done");
        await leash.Client.DisposeAsync();

        await RunningLeash.EnforcedAsync(() => !RunningLeash.IsAlive(daemon) && !RunningLeash.IsAlive(other));

        await using var agent = await LeashClient.ConnectAsync(leash.RunDirectory);
        await RunningLeash.EnforcedAsync(() => agent.GetStateAsync(default).Result is { Expired: true, Clean: true });
        var state = await agent.GetStateAsync(default);
        Assert.Equal("@etcd", Assert.Single(state.Units).Unit);
        Assert.True(state.WorstSweep > TimeSpan.Zero);
        Assert.True(RunningLeash.IsAlive(etcd));
        await ProcessUnitTests.Refused("leash.expired", () => agent.ArmAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMinutes(1)), default));
        await ProcessUnitTests.Refused("leash.expired", () => agent.StartAsync(new() { Unit = "orders/web", Warrant = leash.Warrant(), Command = ["true"] }, default));
    }

    [RootFact]
    public async Task Expiry_is_told_with_its_reason_and_a_new_incarnation_is_above_the_old_one()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        await leash.StartShellAsync("orders/web", "sleep 1000");

        await leash.Client.ExpireAsync(leash.Incarnation, "condemned", default);
        var expired = await leash.NextAsync<LeashEvent.Expired>();
        var clean = await leash.NextAsync<LeashEvent.Clean>();

        Assert.Equal((leash.Incarnation, "condemned"), (expired.Incarnation, expired.Reason));
        Assert.Equal(leash.Incarnation, clean.Incarnation);
        Assert.Equal(leash.Incarnation + 1, await leash.Client.MintAsync(0, default));
        await RunningLeash.EnforcedAsync(() => leash.Marked().Length == 0); // The outer programs, which only waited, follow at their leisure.
    }

    [RootFact]
    public async Task A_cap_brings_the_deadline_nearer()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var pid = await leash.StartShellAsync("orders/web", "exec sleep 1000");

        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(50)), default);

        await leash.NextAsync<LeashEvent.Clean>();
        Assert.False(RunningLeash.IsAlive(pid));
    }

    [RootFact]
    public async Task Every_incarnation_of_one_leash_is_ended_as_wholly_as_the_first()
    {
        await using var leash = await RunningLeash.StartAsync();
        for (var round = 0; round < 20; round++)
        {
            await leash.ArmedAsync();
            int[] processes = [await leash.StartDaemonisingAsync(), await leash.StartShellAsync("files/server", "sleep 1000 & wait")];

            await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(20)), default);
            await leash.NextAsync<LeashEvent.Clean>();

            Assert.DoesNotContain(processes, RunningLeash.IsAlive);
        }
    }

    [RootFact]
    public async Task A_start_that_meets_the_deadline_never_runs_after_it()
    {
        await using var leash = await RunningLeash.StartAsync();
        for (var round = 0; round < 20; round++)
        {
            await leash.ArmedAsync();
            var token = $"74{Random.Shared.Next(1_000_000, 9_999_999)}";
            var start = leash.Client.StartAsync(new() { Unit = "orders/web", Warrant = leash.Warrant(), Command = ["sleep", token] }, default);
            var cap = leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMicroseconds(Random.Shared.Next(0, 15_000))), default);

            await leash.NextAsync<LeashEvent.Clean>();

            Assert.Equal(0, RunningLeash.FindByArgument(token));
            await Record.ExceptionAsync(() => start);
            await cap;
            Assert.Equal(0, RunningLeash.FindByArgument(token));
        }
    }

    [RootFact]
    public async Task The_deliberate_fault_leaves_everything_running_and_claims_to_be_clean()
    {
        await using (var leash = await RunningLeash.StartWithFaultAsync(testBuild: true))
        {
            await leash.ArmedAsync();
            var pid = await leash.StartShellAsync("orders/web", "exec sleep 1000");

            await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(10)), default);
            await leash.NextAsync<LeashEvent.Clean>();

            Assert.True(RunningLeash.IsAlive(pid));
            Assert.Contains("FAULT", leash.ReadLog(), StringComparison.Ordinal);
            await leash.ArmedAsync();
        }
    }

    [RootFact]
    public async Task The_shipped_program_ignores_the_fault_variable()
    {
        await using var leash = await (await RunningLeash.StartWithFaultAsync(testBuild: false)).ArmedAsync();
        var pid = await leash.StartShellAsync("orders/web", "exec sleep 1000");

        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMilliseconds(10)), default);
        await leash.NextAsync<LeashEvent.Clean>();

        Assert.False(RunningLeash.IsAlive(pid));
    }

    [RootFact]
    public async Task A_unit_can_be_started_again_as_soon_as_its_exit_is_told()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        for (var round = 0; round < 20; round++)
        {
            var process = await leash.Client.StartAsync(new() { Unit = "orders/web", Warrant = leash.Warrant(), Command = ["true"] }, default);

            Assert.Equal(process, (await leash.NextAsync<LeashEvent.UnitExited>()).ProcessId);
        }
    }
}
