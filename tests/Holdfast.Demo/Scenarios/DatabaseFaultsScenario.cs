using Holdfast.Demo.Campaign;
using Holdfast.Demo.Replication;
using Holdfast.Lab;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>Random faults under write load. The database must repair itself after each, and lose nothing.</summary>
internal sealed class DatabaseFaultsScenario : IScenario
{
    public const string ScenarioName = "database-faults";

    /// <summary>A kind that misses its phase this often without a hit was not tested, which fails the run.</summary>
    private const int MissLimit = 3;

    private static readonly string[] Options =
    [
        .. AwkwardClients.Options,
        "--parameter=default_transaction_isolation=serializable",
        "--parameter=idle_session_timeout=5s",
        "--parameter=lock_timeout=5s",
        "--parameter=datestyle=German",
        "--parameter=max_connections=150",
        "--write-timeout=8s",
    ];

    public string Name => ScenarioName;

    public LabOptions Equip(LabOptions lab) => DatabaseSite.Equip(lab);

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var plan = site.Options.Campaign;
        site.Say(
            $"{(plan.Duration is { } time ? $"{time.TotalMinutes} minutes" : $"{plan.Count} faults")}, seed {plan.Seed}"
        );
        var database = new HoldfastDatabase(await site.CreateClusterAsync());
        try
        {
            await database.CreateAsync(Options);
            await database.RaiseFailureLimitsAsync();
            return await RunAsync(site, database, plan);
        }
        catch (Exception exception) when (exception is InvalidOperationException or TimeoutException or IOException)
        {
            var logs = Path.Combine(site.Options.Root, "artifacts", Name, $"{plan.Seed}-{site.Lab.Id}");
            await database.SaveLogsAsync(logs);
            throw new InvalidOperationException($"{exception.Message}\nSeed: {plan.Seed}. Logs: {logs}", exception);
        }
    }

    private static async Task<ScenarioResult> RunAsync(ScenarioSite site, HoldfastDatabase database, CampaignPlan plan)
    {
        using var load = await WriteLoad.StartAsync(database, WritePace.Steady);
        var topology = await database.WaitHealthyAsync();
        List<Outcome> outcomes = [];
        var end = BootClock.Now + plan.Duration;
        foreach (var (kind, random) in plan.Deal().TakeWhile(_ => !(BootClock.Now > end)))
        {
            var fault = new FaultContext(database, load, topology, random);
            var begun = BootClock.Now;
            var time = TimeProvider.System.GetUtcNow();
            string Title() => $"{outcomes.Count + 1}. {time:HH:mm:ss.f} {kind} ({string.Join(", ", fault.Notes)})";
            try
            {
                topology = await InjectAsync(kind, fault);
            }
            catch (Exception exception) when (exception is InvalidOperationException or TimeoutException)
            {
                throw new InvalidOperationException($"fault {Title()}: {exception.Message}", exception);
            }

            var outage = load.LongestOutage(begun);
            site.Say(
                $"{Title()}: {(fault.Missed ? "missed the phase, " : "")}outage {outage.TotalSeconds:0.0} s, "
                    + $"healthy after {(BootClock.Now - begun).TotalSeconds:0.0} s, primary {topology.Primary.Name}"
            );
            outcomes.Add(new(kind, !fault.Missed, outage));
        }

        var lost = await load.FinishAsync();
        Verify(load, lost);
        Summarize(site, outcomes);
        int Hits(string phase) =>
            outcomes.Count(fault => fault.IsHit && fault.Kind.EndsWith(phase, StringComparison.Ordinal));
        return new(outcomes.Max(fault => fault.Outage), lost.Count, load.Ledger.FindDoublePrimaries().Count)
        {
            Figures = new Dictionary<string, double>
            {
                ["seed"] = plan.Seed,
                ["faults"] = outcomes.Count,
                ["commits"] = load.Ledger.Commits.Count,
                ["promotionHits"] = Hits("-in-promotion"),
                ["rewindHits"] = Hits("-in-rewind"),
            },
        };
    }

    private static async Task<Topology> InjectAsync(string kind, FaultContext fault)
    {
        await CampaignFaults.All[kind](fault);
        foreach (var host in fault.Database.Hosts.Where(host => !host.IsOn))
            await fault.Database.BootAsync(host);
        await fault.Load.WaitCommittingAsync();
        var topology = await fault.Database.WaitHealthyAsync();
        Verify(fault.Load, await fault.Load.FindLostAsync(topology.Primary));
        return topology;
    }

    private static void Verify(WriteLoad load, IReadOnlyList<Commit> lost)
    {
        Check(lost.Count == 0, $"{lost.Count} acknowledged commits are lost: {string.Join(", ", lost.Take(5))}");
        var doubles = load.Ledger.FindDoublePrimaries();
        Check(doubles.Count == 0, $"two primaries were writable: {string.Join("; ", doubles)}");
    }

    private static void Summarize(ScenarioSite site, List<Outcome> outcomes)
    {
        foreach (var kind in outcomes.GroupBy(fault => fault.Kind).OrderBy(kind => kind.Key, StringComparer.Ordinal))
        {
            var (runs, hits) = (kind.Count(), kind.Count(fault => fault.IsHit));
            var worst = kind.Max(fault => fault.Outage).TotalSeconds;
            site.Say($"{kind.Key, -24} {hits} of {runs} hit, longest outage {worst:0.0} s");
            Check(hits > 0 || runs < MissLimit, $"{kind.Key} never hit its phase in {runs} attempts");
        }
    }

    private sealed record Outcome(string Kind, bool IsHit, TimeSpan Outage);
}
