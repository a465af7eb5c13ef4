using Holdfast.Demo.Replication;
using Holdfast.Lab;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>A database without a shared disk loses its primary, which rejoins and takes over again.</summary>
internal sealed class ReplicatedDatabaseScenario : IScenario
{
    public string Name => "replicated-database";

    public LabOptions Equip(LabOptions lab) => DatabaseSite.Equip(lab);

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var database = new HoldfastDatabase(await site.CreateClusterAsync());
        site.Say($"holdfast {HoldfastDatabase.CreateCommand}");
        await database.CreateAsync();
        using var load = await WriteLoad.StartAsync(database, WritePace.Timing);

        var first = (await database.WaitHealthyAsync()).Primary;
        site.Say($"Clients are committing rows. Cutting the power of the primary, {first.Name}…");
        var cut = BootClock.Now;
        await first.PowerOffAsync();
        await load.WaitCommittingAsync();
        var failover = load.LongestOutage(cut);

        site.Say($"Commits resumed after {failover.TotalMilliseconds:0} ms. Powering {first.Name} on…");
        await database.BootAsync(first);
        var second = (await database.WaitHealthyAsync()).Primary;
        Check(second != first, $"{first.Name} is the primary again instead of a standby");

        site.Say($"{first.Name} has rejoined as a standby of {second.Name}. Switching over to {first.Name}…");
        var moved = BootClock.Now;
        await database.SwitchOverAsync(first);
        await load.WaitCommittingAsync();
        var switchover = load.LongestOutage(moved);

        site.Say($"Commits paused for {switchover.TotalMilliseconds:0} ms. Comparing the rows of all members…");
        var lost = await load.FinishAsync();
        var commits = load.Ledger.Commits.Count;
        site.Say($"All members have the same rows, with {commits - lost.Count} of {commits} acknowledged commits.");
        return new(failover, lost.Count, load.Ledger.FindDoublePrimaries().Count)
        {
            Figures = new Dictionary<string, double>
            {
                ["switchoverMs"] = Math.Round(switchover.TotalMilliseconds, 1),
                ["commits"] = commits,
            },
        };
    }
}
