using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Running;

[Collection("leash")]
public sealed class SuspendedProcessTests
{
    [RootFact]
    public async Task Daemons_are_frozen_and_thawed_but_infrastructure_is_not()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var etcd = await leash.StartShellAsync("@etcd", "exec sleep 1000");
        var daemon = await leash.StartDaemonisingAsync();

        await SuspendAsync(leash);

        await RunningLeash.EventuallyAsync(() => IsFrozen(daemon));
        Assert.False(IsFrozen(etcd));
        await leash.Client.ArmAsync(leash.Incarnation, RunningLeash.In(TimeSpan.FromMinutes(1)), default);
        await RunningLeash.EventuallyAsync(() => !IsFrozen(daemon));
        Assert.True(RunningLeash.IsAlive(daemon));
    }

    [RootFact]
    public async Task Frozen_processes_are_killed_and_the_next_incarnation_can_start_new_ones()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var daemon = await leash.StartDaemonisingAsync();
        await SuspendAsync(leash);

        await leash.Client.ExpireAsync(leash.Incarnation, "another node took over", default);
        await leash.NextAsync<LeashEvent.Clean>();

        Assert.False(RunningLeash.IsAlive(daemon));
        await leash.ArmedAsync();
        Assert.False(IsFrozen(await leash.StartDaemonisingAsync()));
    }

    [RootFact]
    public async Task Frozen_processes_die_with_the_leash()
    {
        await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
        var daemon = await leash.StartDaemonisingAsync();
        await SuspendAsync(leash);

        await leash.KillAsync();

        await RunningLeash.EventuallyAsync(() => !RunningLeash.IsAlive(daemon));
    }

    private static async Task SuspendAsync(RunningLeash leash)
    {
        await leash.Client.SetKillTimeAsync(TimeSpan.FromSeconds(30), default);
        await leash.Client.SetSuspensionAsync(new(TimeSpan.FromMinutes(5), []), default);
        await leash.Client.CapAsync(leash.Incarnation, RunningLeash.In(TimeSpan.Zero), default);
        await leash.SaysAsync("processes are frozen");
    }

    private static bool IsFrozen(int pid)
    {
        var group = File.ReadLines($"/proc/{pid}/cgroup").Single(line => line.StartsWith("0::", StringComparison.Ordinal))[3..];
        string[] files = [$"/sys/fs/cgroup{group}/cgroup.events", $"/sys/fs/cgroup/unified{group}/cgroup.events"];
        return files.Where(File.Exists).Any(file => File.ReadLines(file).Contains("frozen 1"));
    }
}
