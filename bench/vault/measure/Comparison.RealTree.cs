using System.Globalization;
using System.Text.Json;

namespace Holdfast.Bench.Vault;

/// <content>The headline: restic and Holdfast on a real tree, locally and over REST, and on many small files.</content>
internal sealed partial class Comparison
{
    private const int FewFiles = 40_000;

    private static readonly (string Part, int Milliseconds)[] RoundTrips = [("rest", 30), ("distant", 50)];

    private void MeasureRealTree(IReadOnlyCollection<string> parts)
    {
        var vaults = Directory.CreateDirectory(Path.Combine(folder, "vaults")).FullName;
        var tools = Tools(["restic", "holdfast"])
            .Select(OrRelease)
            .Select(tool =>
                tool with
                {
                    Vault = Path.Combine(vaults, tool.Name),
                    Url = Path.Combine(vaults, tool.Name),
                }
            )
            .ToList();

        // Each program would calibrate its own scrypt cost and choose its own chunker. So both start from one vault.
        var empty = tools[0] with { Url = Path.Combine(folder, "empty") };
        Cost.Of(empty.Init, empty.Environment);

        var firstStep = _steps.Count;
        if (parts.Contains("local"))
            MeasureSteps("", realTree, tools, empty.Url);

        var program = tools.OfType<Ours>().Last().Program;
        foreach (var (_, milliseconds) in RoundTrips.Where(trip => parts.Contains(trip.Part)))
        {
            using var server = new RestServer(program, vaults, TimeSpan.FromMilliseconds(milliseconds));
            var clients = tools.ConvertAll(tool => tool with { Url = server.UrlOf(tool.Name) });
            MeasureSteps($"REST {milliseconds} ms: ", realTree, clients, empty.Url);
        }

        if (parts.Contains("copy"))
        {
            using var server = new RestServer(program, vaults, TimeSpan.FromMilliseconds(RoundTrips[0].Milliseconds));
            MeasureCopies(tools.ConvertAll(tool => tool with { Url = server.UrlOf(tool.Name) }), empty.Url);
        }

        if (parts.Contains("files"))
        {
            var few = Math.Max(1, (int)(FewFiles * scale));
            foreach (var count in (int[])[few, 10 * few])
            {
                var source = Path.Combine(folder, $"files-{count}");
                DataSets.MakeSmallFiles(source, count);
                // Holdfast rereads files that changed within two seconds before the parent backup.
                Thread.Sleep(TimeSpan.FromSeconds(3));
                MeasureSteps($"{count} files: ", source, tools, empty.Url);
            }
        }

        PrintHeadline(_steps[firstStep..], empty.Url, tools[0].Name);
    }

    /// <summary>With <c>--release</c>, the last release takes the place of restic.</summary>
    private static Tool OrRelease(Tool tool) =>
        tool is Restic && Environment.GetEnvironmentVariable("HOLDFAST_BENCH_RELEASE") is { } program
            ? new Ours(program, tool.Vault, tool.PasswordFile) { Name = "release" }
            : tool;

    private void MeasureSteps(string prefix, string source, List<Tool> tools, string emptyVault)
    {
        for (var run = 1; run <= runs; run++)
        {
            foreach (var tool in tools)
            {
                // Kept until the end, because ext4 allocates slowly around recently freed inodes.
                var target = Directory.CreateDirectory(Path.Combine(folder, "real", Path.GetRandomFileName())).FullName;
                Execute("cp", "-a", emptyVault, tool.Vault);
                ReadIntoPageCache(source);
                Step(prefix + "first backup", tool, tool.Backup(source));
                Step(prefix + "unchanged backup", tool, tool.Backup(source));
                ReadIntoPageCache(tool.Vault);
                Step(prefix + "check, all data read", tool, tool.Check);
                Step(prefix + "restore", tool, tool.Restore(target));
                if (tool is Ours)
                    Execute("diff", "-rq", "--no-dereference", source, target + source);

                Clean(tool);
            }
        }
    }

    /// <summary>Both programs copy from one local vault: the tree, and then the tree with a few more files.</summary>
    private void MeasureCopies(List<Tool> tools, string emptyVault)
    {
        var (source, added) = (Path.Combine(folder, "source-vault"), Path.Combine(folder, "added"));
        var writer = tools.OfType<Ours>().Last() with { Vault = source, Url = source };
        DataSets.MakeSmallFiles(added, 1000);
        Execute("cp", "-a", emptyVault, source);
        Cost.Of(writer.Backup(realTree), writer.Environment);
        var first = Path.Combine(folder, "first-vault");
        Execute("cp", "-al", source, first);
        Cost.Of([.. writer.Backup(realTree), added], writer.Environment);
        for (var run = 1; run <= runs; run++)
        {
            foreach (var tool in tools)
            {
                Execute("cp", "-a", emptyVault, tool.Vault);
                ReadIntoPageCache(source);
                Step("REST 30 ms: first copy", tool, tool.Copy(first));
                Step("REST 30 ms: copy of one new snapshot", tool, tool.Copy(source));
                Cost.Of((tools[0] with { Url = tool.Vault }).Check, tools[0].Environment);
                Clean(tool);
            }
        }

        Clean(writer);
        Remove(first);
        Console.WriteLine($"Comparing a backup with 1,000 earlier ones takes {SuspectCost.Milliseconds():0.0} ms.");
    }

    private void PrintHeadline(List<string> steps, string emptyVault, string name)
    {
        using var key = JsonDocument.Parse(File.ReadAllBytes(Directory.GetFiles(Path.Combine(emptyVault, "keys"))[0]));
        var (n, r, p) = (Parameter("N"), Parameter("r"), Parameter("p"));
        var size = Median(_megabytes[(steps[0], "holdfast")]);
        var peerSize = Median(_megabytes[(steps[0], name)]);
        Print($"Runs: {runs}. scrypt: N={n}, r={r}, p={p}. Vault: {size:0} MB, {size / peerSize:0.000} × {name}'s.");
        Console.WriteLine();
        Console.WriteLine($"| Step | {name}, s | Holdfast, s | Time ratio | CPU ratio | Peak MB | Memory ratio |");
        Console.WriteLine("| --- | --: | --: | --: | --: | --: | --: |");
        foreach (var step in steps)
        {
            var (peer, ours) = (MedianCost(step, name), MedianCost(step, "holdfast"));
            var (wall, cpu, peak) = (ours.Wall / peer.Wall, ours.Cpu / peer.Cpu, ours.PeakMegabytes);
            var memory = peak / peer.PeakMegabytes;
            Print(
                $"| {step} | {peer.Wall:0.0} | {ours.Wall:0.0} | {wall:0.00} | {cpu:0.00} | {peak:0} | {memory:0.00} |"
            );
        }

        Console.WriteLine();

        int Parameter(string name) => key.RootElement.GetProperty(name).GetInt32();

        static void Print(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));
    }

    private Cost MedianCost(string step, string tool)
    {
        var costs = _costs[(step, tool)];
        return new(
            Median(costs.Select(cost => cost.Wall)),
            Median(costs.Select(cost => cost.Cpu)),
            Median(costs.Select(cost => cost.PeakMegabytes))
        );
    }

    private static void ReadIntoPageCache(string directory) =>
        Execute("find", directory, "-type", "f", "-exec", "sh", "-c", "cat \"$@\" >/dev/null", "sh", "{}", "+");
}
