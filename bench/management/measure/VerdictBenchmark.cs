using System.Diagnostics;
using System.Globalization;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Coverage;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Rows;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Bench.Management;

/// <summary>Times the steps that <see cref="CoverageWatch"/> and <see cref="ComplianceWatch"/> take.</summary>
internal sealed class VerdictBenchmark(RepositoryDatabase database, SampleCluster cluster)
{
    private const int LaterRounds = 11;

    private readonly List<ThingFacts> _facts = cluster.GatherFacts();
    private readonly List<(string Step, TimeSpan Elapsed, TimeSpan Cpu)> _times = [];

    public static async Task RunAsync(string directory)
    {
        var options = new RepositoryOptions { Address = $"sqlite:{directory}/history.db" };
        await using var database = new RepositoryDatabase(
            options,
            new Epoch(1, 1),
            TimeProvider.System,
            NullLogger<RepositoryDatabase>.Instance
        );
        await database.OpenAsync(CancellationToken.None);
        var cluster = new SampleCluster();
        var pages = cluster.ListSnapshots().Chunk(5000).Select(entries => new CatalogDelta([], entries));
        await database.Snapshots.RefreshAsync(
            cluster.Listing.Location,
            _ => pages.ToAsyncEnumerable(),
            SampleCluster.Now,
            CancellationToken.None
        );

        var benchmark = new VerdictBenchmark(database, cluster);
        Console.WriteLine(await benchmark.EvaluateAsync());
        for (var round = 0; round < LaterRounds; round++)
            await benchmark.EvaluateAsync();
        benchmark.Print();
    }

    /// <returns>What was judged, as a sentence.</returns>
    private async Task<string> EvaluateAsync()
    {
        var start = Clocks.Read();
        var series = await database.Snapshots.ListSeriesAsync(CancellationToken.None);
        var listed = Record("Read the catalog", start);

        List<VaultJobFacts> jobs = [.. VaultJobFacts.Of(cluster.Topology)];
        var input = new CoverageInput(cluster.Topology, jobs, [cluster.Listing], series, SampleCluster.Now)
        {
            Policies = cluster.Policies,
            PolicyItems = cluster.Items,
        };
        var coverage = CoverageRules.Evaluate(input);
        var covered = Record("Coverage", listed);

        var items = _facts.ConvertAll(facts =>
            ComplianceReport.Of(CopyVerdicts.WithListings(facts, coverage), SampleCluster.Now)
        );
        Record("Compliance", covered);
        Record("Both verdicts", listed);
        Record("With the catalog", start);

        var overdue = items.Count(item => item.Overdue);
        var missed = coverage.Report.Items.Count(item => item.Gaps.Any(gap => gap.Kind == CoverageGap.RpoMissed));
        if (overdue != SampleCluster.DirectoriesPerNode || missed != overdue)
            throw new InvalidOperationException($"Wrong verdicts: {overdue} overdue items and {missed} missed RPOs.");
        return $"{items.Count} items, {series.Sum(one => one.Snapshots.Count)} snapshots, {overdue} overdue items.";
    }

    private Clocks Record(string step, Clocks since)
    {
        var now = Clocks.Read();
        _times.Add((step, Stopwatch.GetElapsedTime(since.Timestamp, now.Timestamp), now.Cpu - since.Cpu));
        return now;
    }

    private void Print()
    {
        Console.WriteLine("\n| Step | First, ms | CPU ms | Later, ms | CPU ms |\n| --- | --: | --: | --: | --: |");
        foreach (var step in _times.GroupBy(time => time.Step))
        {
            var later = step.Skip(1).ToList();
            TimeSpan[] cells =
            [
                step.First().Elapsed,
                step.First().Cpu,
                later.Select(time => time.Elapsed).Order().ElementAt(later.Count / 2),
                later.Select(time => time.Cpu).Order().ElementAt(later.Count / 2),
            ];
            var texts = cells.Select(time => time.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture));
            Console.WriteLine($"| {step.Key} | {string.Join(" | ", texts)} |");
        }
    }

    private readonly record struct Clocks(long Timestamp, TimeSpan Cpu)
    {
        public static Clocks Read() => new(Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
    }
}
