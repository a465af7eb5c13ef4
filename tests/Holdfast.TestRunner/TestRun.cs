using System.Diagnostics;
using Holdfast.Testing;

namespace Holdfast.TestRunner;

/// <summary>Runs a selection of tests tier by tier, then the reruns, and prints a summary.</summary>
internal sealed class TestRun(string name, RunOptions options, bool isLong)
{
    // These start first, so that none of them runs alone at the end.
    private static readonly string[] Longest =
    [
        "Console",
        "Cli",
        "Management",
        "Blocks",
        "Simulation",
        "Protection",
        "Leash",
        "Volumes",
    ];

    private readonly RunReport _report = new();
    private readonly string _directory = Path.Join(RunOptions.Results, name);

    // The bare-metal recovery is a single test, which takes over an hour on a slow processor.
    private TestHost Host =>
        name == Area.DisasterMachine
            ? new(_directory, options.Mark, isLong) { HangLimit = TimeSpan.FromHours(2) }
            : new(_directory, options.Mark, isLong);

    public async Task<Totals> RunAsync(IReadOnlyList<TestMethod> tests, CancellationToken cancellationToken)
    {
        if (Directory.Exists(_directory))
            Directory.Delete(_directory, recursive: true);
        Directory.CreateDirectory(_directory);

        foreach (var tier in Tier.All.Where(tier => tests.Any(test => test.Tier == tier)))
            await StepAsync(tier, () => RunTierAsync(tier, tests, cancellationToken));
        if (RerunPolicy.Choose(_report.Results) is [_, ..] reruns)
            await StepAsync("reruns", () => RerunAsync(reruns, cancellationToken));

        if (isLong && Environment.IsPrivilegedProcess)
            _report.RequireNoSkips();

        var retries = File.Exists(Host.RetryLog) ? File.ReadAllLines(Host.RetryLog) : [];
        _report.Notes.AddRange(retries.CountBy(line => line).Select(one => $"Retried {one.Value} times: {one.Key}"));
        _report.WriteTo(Console.Out);
        return _report.Totals;
    }

    private static int Rank(string project) =>
        Longest.TakeWhile(longest => project != $"Holdfast.{longest}.Tests").Count();

    private async Task StepAsync(string step, Func<Task> run)
    {
        Console.WriteLine($"\n== {name}: {step}");
        var clock = Stopwatch.StartNew();
        await run();
        _report.Durations.Add((step, clock.Elapsed));
        _report.Notes.AddRange(Leftovers.Kill(options.Mark).Select(one => $"Killed a leftover process: {one}"));
    }

    private Task RunTierAsync(string tier, IReadOnlyList<TestMethod> tests, CancellationToken cancellationToken)
    {
        // Tests without a lab wait for files, databases and browsers as much as for a core. Leases in a lab are short.
        var width = tier is Tier.Quick or Tier.Integration ? Environment.ProcessorCount + 1 : 1;
        return Parallel.ForEachAsync(
            tests.Where(test => test.Tier == tier).GroupBy(test => test.Project).OrderBy(project => Rank(project.Key)),
            new ParallelOptions { MaxDegreeOfParallelism = width, CancellationToken = cancellationToken },
            async (project, token) =>
            {
                var results = await RunBatchAsync($"{project.Key}.{tier}", [.. project], token);
                lock (_report)
                    _report.Results.AddRange(results);
            }
        );
    }

    private async Task RerunAsync(IReadOnlyList<TestMethod> tests, CancellationToken cancellationToken)
    {
        foreach (var test in tests)
        {
            var rerun = await RunBatchAsync(
                $"rerun.{test.Name[..Math.Min(test.Name.Length, 200)]}",
                [test],
                cancellationToken
            );
            for (var index = 0; index < _report.Results.Count; index++)
            {
                if (_report.Results[index].Method == test)
                    _report.Results[index] = RerunPolicy.Combine(_report.Results[index], rerun);
            }
        }
    }

    private async Task<IReadOnlyList<TestResult>> RunBatchAsync(
        string batch,
        IReadOnlyList<TestMethod> tests,
        CancellationToken cancellationToken
    )
    {
        var clock = Stopwatch.StartNew();
        var (results, problems) = await Host.RunAsync(batch, tests, cancellationToken);
        var failed = results.Count(result => result.Outcome == Outcome.Failed);
        var counts = failed == 0 ? $"{results.Count} tests" : $"{results.Count} tests, of which {failed} FAILED";
        lock (_report)
        {
            Console.WriteLine(RunReport.Timed(clock.Elapsed, $"{batch}: {counts}"));
            _report.Problems.AddRange(problems);
        }

        return results;
    }
}
