using System.Diagnostics;
using Holdfast.Demo;
using Holdfast.Demo.Scenarios;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Microsoft.Playwright;
using static System.Console;

namespace Holdfast.Bench.WebConsole;

/// <summary>Times a full load of each page, from the start of the navigation until all its data is drawn.</summary>
internal static class PageTimes
{
    private const int Runs = 3;
    private const int TargetMs = 1000;

    // A page is ready at the first of several frames with a title, no placeholder and no unanswered request.
    private const string Instrument = """
        const send = window.fetch;
        const failures = [];
        let pending = 0;
        window.fetch = async (...request) => {
          pending++;
          try {
            const reply = await send(...request);
            if (!reply.ok) failures.push(`${reply.status} from ${reply.url}`);
            if (reply.headers.get('Content-Type')?.includes('/json')) await reply.clone().arrayBuffer();
            return reply;
          } finally {
            pending--;
          }
        };
        window.whenReady = async selector => {
          let since;
          for (let quietFrames = 0; quietFrames < 4; ) {
            await new Promise(drawn => requestAnimationFrame(() => setTimeout(drawn)));
            if (performance.now() > 60_000) throw new Error(`${location} did not load: ${failures}`);
            const isQuiet = !pending && document.querySelector(selector) && !document.querySelector('[aria-busy=true]');
            quietFrames = isQuiet ? quietFrames + 1 : 0;
            if (quietFrames === 1) since = performance.now();
          }
          if (failures.length > 0) throw new Error(`${location}: ${failures}`);
          return since;
        };
        window.loaded = whenReady('#page h1');
        """;

    private const string SlowestRequest = """
        () => {
          const [{ name, duration }] = performance.getEntriesByType('resource').sort((a, b) => b.duration - a.duration);
          return `${new URL(name).pathname}, ${Math.round(duration)} ms`;
        }
        """;

    private static readonly string[] DetailPages =
    [
        "/jobs/job-1",
        "/vaults/bench",
        "/items?id=directory:/items/1",
        "/policies/bench",
    ];

    private static readonly (string Name, string Link)[] RestoreSteps =
    [
        ("Restore: when", ".restore-list a"),
        ("Restore: how", ".restore-timeline a"),
    ];

    /// <returns>The exit code: 1 if a median misses the target.</returns>
    public static async Task<int> RunAsync(int roles, int snapshots)
    {
        var started = Stopwatch.GetTimestamp();
        var shared = Directory.CreateDirectory($"/dev/shm/holdfast-bench-{Guid.NewGuid():n}");
        try
        {
            var folders = new Dictionary<string, string> { [ScenarioSite.SharedDirectory] = shared.FullName };
            await using var lab = await LabNetwork.CreateAsync(
                new() { ProductFolder = Repository.Product, Folders = folders }
            );
            LabHost[] hosts = [await lab.AddHostAsync("a"), await lab.AddHostAsync("b"), await lab.AddHostAsync("c")];
            var cluster = await LabCluster.CreateAsync(lab, hosts, "wan", management: $"{DemoSite.Console.Address}/24");
            await using var browser = await LabBrowser.StartAsync(lab.Client);
            await using var window = await browser.SignInAsync(cluster);
            var paths = await ListPagesAsync(window.Page);
            await LargeSite.FillAsync(cluster, window, shared.FullName, roles, snapshots);
            WriteLine(
                $"{roles} roles and {snapshots} snapshots, set up in {Stopwatch.GetElapsedTime(started).TotalSeconds:0} s\n"
            );
            return await PrintTableAsync(window.Page, [.. paths, "/roles/role-1", "/nodes/a"]);
        }
        finally
        {
            shared.Delete(recursive: true);
        }
    }

    public static async Task<List<string>> ListPagesAsync(IPage page)
    {
        List<string> paths = ["/"];
        foreach (var task in await page.Locator("nav[aria-label=Tasks] a").AllAsync())
        {
            await task.ClickAsync();
            var tabs = page.Locator("nav[aria-label=Pages] a");
            paths.AddRange(await tabs.EvaluateAllAsync<string[]>("links => links.map(link => link.pathname)"));
        }

        return paths;
    }

    /// <returns>The exit code.</returns>
    public static async Task<int> PrintTableAsync(IPage page, IEnumerable<string> paths)
    {
        await page.AddInitScriptAsync($"{{ {Instrument} }}");
        WriteLine("| Page | Median ms | Worst ms | Slowest request of the median run |\n| --- | --: | --: | --- |");
        List<double> medians = [];
        foreach (var path in paths.Concat(DetailPages))
            medians.Add(await PrintRowAsync(page, path, () => LoadAsync(page, path)));
        medians.Add(await PrintRowAsync(page, "Search", () => SearchAsync(page)));
        await LoadAsync(page, "/restore?text=items");
        foreach (var (name, link) in RestoreSteps)
        {
            var path = await page.Locator(link).First.GetAttributeAsync("href");
            medians.Add(await PrintRowAsync(page, name, () => LoadAsync(page, path!)));
        }

        WriteLine(
            $"\n{medians.Count(median => median < TargetMs)} of {medians.Count} medians are below {TargetMs} ms."
        );
        return medians.Max() < TargetMs ? 0 : 1;
    }

    private static async Task<double> PrintRowAsync(IPage page, string name, Func<Task<double>> measure)
    {
        List<(double Ms, string Request)> runs = [];
        try
        {
            for (var run = 0; run < Runs; run++)
                runs.Add((await measure(), await page.EvaluateAsync<string>(SlowestRequest)));
        }
        catch (PlaywrightException failure)
        {
            WriteLine($"| {name} | failed | | {failure.Message.Split('\n')[0]} |");
            return double.PositiveInfinity;
        }

        runs.Sort();
        var median = runs[Runs / 2];
        WriteLine($"| {name} | {median.Ms:0} | {runs[^1].Ms:0} | {median.Request} |");
        return median.Ms;
    }

    private static async Task<double> LoadAsync(IPage page, string path)
    {
        await page.GotoAsync(path, new() { WaitUntil = WaitUntilState.DOMContentLoaded });
        return await page.EvaluateAsync<double>("loaded");
    }

    private static async Task<double> SearchAsync(IPage page)
    {
        await LoadAsync(page, "/approvals");
        var start = await page.EvaluateAsync<double>("performance.clearResourceTimings(), performance.now()");
        await page.Keyboard.PressAsync("Control+k");
        await page.Locator("[role=dialog] input").FillAsync("role");
        return await page.EvaluateAsync<double>("whenReady('.search-results > *')") - start;
    }
}
