using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Testing;

namespace Holdfast.TestRunner;

internal static class Program
{
    public static async Task<int> Main(string[] arguments)
    {
        if (arguments is [ManagedStacks.Option, var process])
        {
            ManagedStacks.Write(int.Parse(process, CultureInfo.InvariantCulture), Console.Out);
            return 0;
        }

        if (arguments is not [var selection, var mark, var sources, var seconds, _, ..])
        {
            await Console.Error.WriteLineAsync("error: this program is started by ./test. Try './test --help'.");
            return 2;
        }

        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        try
        {
            var clock = Stopwatch.StartNew();
            var preparation = TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture));
            var totals = await RunAsync(new(selection, mark, sources, arguments[4..]), stop.Token);
            Console.WriteLine($"\n{RunReport.Timed(preparation, "before the tests")}");
            Console.WriteLine($"{RunReport.Timed(preparation + clock.Elapsed, "in total")}\n{totals}");
            return totals.IsGreen ? 0 : 1;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return 130;
        }

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }

    private static async Task<Totals> RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var tests = options.Projects.SelectMany(TestCatalog.Read).ToList();
        if (tests.FindAll(test => test.Problem is not null) is [_, ..] invalid)
        {
            invalid.ForEach(test => Console.WriteLine($"error: {test.Name} {test.Problem}."));
            return Totals.None with { Failed = invalid.Count };
        }

        if (options.Areas.Count > 1)
            return await RunAreasAsync(tests, options, cancellationToken);

        var selected = tests.FindAll(test => RunOptions.Selects(options.Selection, test));
        if (selected.Count == 0)
            Console.WriteLine($"error: these projects have no test in '{options.Selection}'. Try --full.");
        var run = new TestRun(options.Selection, options, isLong: options.Areas.Count == 1);
        return await run.RunAsync(selected, cancellationToken);
    }

    private static async Task<Totals> RunAreasAsync(
        List<TestMethod> tests,
        RunOptions options,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Join(RunOptions.Results, "full.json");
        var progress = FullRunProgress.Load(path, $"{options.Sources} {string.Join(' ', options.Projects)}");
        var sum = Totals.None;
        List<string> lines = [];
        foreach (var area in options.Areas.Where(area => tests.Exists(test => test.Area == area)))
        {
            if (progress.Passed.TryGetValue(area, out var result))
            {
                Console.WriteLine($"\n== {area}: passed in an earlier run with the same sources");
            }
            else
            {
                var clock = Stopwatch.StartNew();
                var run = new TestRun(area, options, isLong: true);
                result = new(
                    await run.RunAsync(tests.FindAll(test => test.Area == area), cancellationToken),
                    clock.Elapsed
                );
                if (result.Totals.IsGreen)
                {
                    progress.Passed[area] = result;
                    progress.Save(path);
                }
            }

            sum = sum.Add(result.Totals);
            lines.Add(RunReport.Timed(result.Duration, $"{area}: {result.Totals} ({result.Totals.Flaky} flaky)"));
        }

        Console.WriteLine($"\n== Areas\n{string.Join('\n', lines)}");
        if (sum.IsGreen)
            File.Delete(path);
        return sum;
    }
}
