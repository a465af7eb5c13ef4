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
            PrintAtMost("Power-off to first commit, `lan`", lan.PowerOff!, patroni.PowerOff!, 0.1);
            PrintAtMost("Power-off to first commit, default profile", standard.PowerOff!, patroni.PowerOff!, 0.25);
        }

        if (switchover)
            PrintAtMost("Switchover", standard.Switchover!, patroni.Switchover!, 0.6);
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

        var isPrompt = blocked.Median - plain.Median <= 3;
        PrintRow(
            "Power-off while queries block replay",
            blocked,
            $"plain: {plain}",
            blocked.Median / plain.Median,
            "at most 3 s longer",
            isPrompt
        );
        PrintRow("Switchover with a stalled logical client", stalled, "", null, "at most 5 s", stalled.Median <= 5);
    }

    public async Task PrintThroughputAsync()
    {
        const double Target = 0.95;
        await using var managed = await CreateLabAsync();
        await using var unmanaged = await CreateLabAsync();
        var database = await CreateHoldfastAsync(managed, TimingProfile.Standard);
        var (holdfast, manual) = await Throughput.MeasureAsync(database, new ManualDatabase(unmanaged), runs);
        var ratio = holdfast.Median / manual.Median;
        PrintRow("pgbench", holdfast, $"hand-configured: {manual}", ratio, $"at least {Target}", ratio >= Target);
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

    private static void PrintAtMost(string name, Samples holdfast, Samples patroni, double target)
    {
        var ratio = holdfast.Median / patroni.Median;
        PrintRow(name, holdfast, $"Patroni: {patroni}", ratio, $"at most {target}", ratio <= target);
    }

    private static void PrintRow(
        string name,
        Samples holdfast,
        string peer,
        double? ratio,
        string target,
        bool isMet
    ) =>
        Console.WriteLine($"| {name} | {holdfast} | {peer} | {ratio:0.00} | {target}{(isMet ? "" : ": **missed**")} |");

    private sealed record Timings(Samples? PowerOff, Samples? Switchover);
}
