using Holdfast.Demo.Replication;
using Holdfast.Lab.Linux;

namespace Holdfast.Bench.Database;

/// <summary>
/// Times failovers and switchovers from a writer's last commit before them to its first commit after.
/// </summary>
/// <param name="cycle">The period of the manager's lease renewal. Power-offs are spread evenly over it.</param>
internal sealed class Outages(DatabaseSite site, WriteLoad load, string name, TimeSpan cycle, int runs)
{
    public Task<Samples> PowerOffAsync() =>
        MeasureAsync("power-off", runs, cycle, topology => topology.Primary.PowerOffAsync());

    public Task<Samples> SwitchOverAsync(IManagedDatabase manager) =>
        MeasureAsync("switchover", 2 * runs, TimeSpan.FromSeconds(1), topology =>
            manager.SwitchOverAsync(topology.Standbys[0])
        );

    public Task<Samples> PowerOffWithBlockedReplayAsync() =>
        MeasureAsync("power-off with blocked replay", runs, cycle, async topology =>
        {
            await site.BlockReplayAsync(topology);
            await topology.Primary.PowerOffAsync();
        });

    public Task<Samples> SwitchOverWithStalledClientAsync(IManagedDatabase manager) =>
        MeasureAsync("switchover with a stalled logical client", runs, TimeSpan.FromSeconds(1), topology =>
            site.WithStalledLogicalClientAsync(topology.Primary, () => manager.SwitchOverAsync(topology.Standbys[0]))
        );

    private async Task<Samples> MeasureAsync(string what, int count, TimeSpan spread, Func<Topology, Task> fault)
    {
        List<double> seconds = [];
        for (var run = 0; run < count; run++)
        {
            var topology = await site.WaitHealthyAsync();
            await Task.Delay(spread * (run + 0.5) / count, TimeProvider.System);
            await load.WaitCommittingAsync();
            var begun = BootClock.Now;
            await fault(topology);
            await load.WaitCommittingAsync();
            seconds.Add(load.LongestOutage(begun).TotalSeconds);
            await Console.Error.WriteLineAsync($"{name}, {what}: {seconds[^1]:0.00} s");
            if (!topology.Primary.IsOn)
                await site.BootAsync(topology.Primary);
        }

        return new Samples(seconds, "0.00", "s");
    }
}
