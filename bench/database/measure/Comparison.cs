using Holdfast.Cluster.Leases;
using Holdfast.Demo.Replication;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Database;

/// <summary>Measures each subject in a lab of its own, and prints rows of the result table.</summary>
internal sealed class Comparison(string checkout, int runs)
{
    public async Task PrintOutagesAsync(bool powerOff, bool switchover)
    {
        var patroni = await MeasurePatroniAsync(powerOff, switchover);
        var standard = await MeasureHoldfastAsync(TimingProfile.Standard, powerOff, switchover);
        if (powerOff)
        {
            var lan = await MeasureHoldfastAsync(TimingProfile.Lan, powerOff, switchover: false);
            PrintRow("Power-off to first commit, `lan`", lan.PowerOff!, "Patroni", patroni.PowerOff!);
            PrintRow("Power-off to first commit, default profile", standard.PowerOff!, "Patroni", patroni.PowerOff!);
        }

        if (switchover)
            PrintRow("Switchover", standard.Switchover!, "Patroni", patroni.Switchover!);
    }

    public async Task PrintAwkwardClientsAsync()
    {
        await using var lab = await CreateLabAsync();
        var database = await CreateHoldfastAsync(lab, TimingProfile.Standard, AwkwardClients.Options);
        using var load = await WriteLoad.StartAsync(database, WritePace.Timing);
        var outages = new Outages(database, load, "Holdfast", TimingProfile.Standard.RenewInterval, runs);
        var stalled = await outages.SwitchOverWithStalledClientAsync(database);
        var (plain, blocked) = (await outages.PowerOffAsync(), await outages.PowerOffWithBlockedReplayAsync());
        Check((await load.FinishAsync()).Count == 0, "Holdfast lost acknowledged commits");

        PrintRow("Power-off while queries block replay", blocked, "plain", plain);
        Console.WriteLine($"| Switchover with a stalled logical client | {stalled} | | |");
    }

    public async Task PrintThroughputAsync()
    {
        await using var managed = await CreateLabAsync();
        await using var unmanaged = await CreateLabAsync();
        var database = await CreateHoldfastAsync(managed, TimingProfile.Standard);
        var (holdfast, manual) = await Throughput.MeasureAsync(database, new ManualDatabase(unmanaged), runs);
        PrintRow("pgbench", holdfast, "hand-configured", manual);
    }

    private async Task<Timings> MeasurePatroniAsync(bool powerOff, bool switchover)
    {
        await using var lab = await CreateLabAsync();
        var database = new PatroniDatabase(lab);
        await database.CreateAsync();
        using var load = await WriteLoad.StartAsync(database, WritePace.Timing);
        var outages = new Outages(database, load, "Patroni", PatroniDatabase.Cycle, runs);
        var planned = switchover ? await outages.SwitchOverAsync(database) : null;
        return new(powerOff ? await outages.PowerOffAsync() : null, planned);
    }

    private async Task<Timings> MeasureHoldfastAsync(TimingProfile profile, bool powerOff, bool switchover)
    {
        await using var lab = await CreateLabAsync();
        var database = await CreateHoldfastAsync(lab, profile);
        using var load = await WriteLoad.StartAsync(database, WritePace.Timing);
        var outages = new Outages(database, load, $"Holdfast {profile.Name}", profile.RenewInterval, runs);
        var planned = switchover ? await outages.SwitchOverAsync(database) : null;
        var timings = new Timings(powerOff ? await outages.PowerOffAsync() : null, planned);
        Check((await load.FinishAsync()).Count == 0, "Holdfast lost acknowledged commits");
        Check(load.Ledger.FindDoublePrimaries().Count == 0, "Holdfast had two writable primaries");
        return timings;
    }

    private Task<LabNetwork> CreateLabAsync() =>
        LabNetwork.CreateAsync(DatabaseSite.Equip(new LabOptions { ProductFolder = Path.Combine(checkout, "dist") }));

    private static async Task<HoldfastDatabase> CreateHoldfastAsync(
        LabNetwork lab,
        TimingProfile profile,
        params string[] options
    )
    {
        LabHost[] hosts = [await lab.AddHostAsync("a"), await lab.AddHostAsync("b"), await lab.AddHostAsync("c")];
        var database = new HoldfastDatabase(await LabCluster.CreateAsync(lab, hosts, profile.Name));
        await database.CreateAsync(options);
        return database;
    }

    private static void PrintRow(string name, Samples holdfast, string peerName, Samples peer) =>
        Console.WriteLine($"| {name} | {holdfast} | {peerName}: {peer} | {holdfast.Median / peer.Median:0.00} |");

    private sealed record Timings(Samples? PowerOff, Samples? Switchover);
}
