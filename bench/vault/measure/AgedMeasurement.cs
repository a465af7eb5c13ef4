using System.Text.Json.Nodes;
using Holdfast.Reliability.Tests.Programs;

namespace Holdfast.Bench.Vault;

/// <summary>Measures everyday work in one generated vault, and prints a table row for each step.</summary>
internal sealed class AgedMeasurement(string holdfast, string restic, string directory, int snapshots, int runs)
{
    private readonly Dictionary<string, string> _environment = new()
    {
        ["RESTIC_REPOSITORY"] = Path.Join(directory, "vault"),
        ["RESTIC_PASSWORD_FILE"] = Path.Join(directory, "password"),
        ["HOLDFAST_VAULT"] = Path.Join(directory, "vault"),
        ["HOLDFAST_PASSWORD_FILE"] = Path.Join(directory, "password"),
        ["XDG_CACHE_HOME"] = Path.Join(directory, "cache"),
    };

    private string Vault => _environment["HOLDFAST_VAULT"];

    private string PasswordFile => _environment["HOLDFAST_PASSWORD_FILE"];

    /// <summary>Compares a new vault with one of 100,000 snapshots, and one a tenth of that size.</summary>
    public static async Task RunAsync(string holdfast, string restic, string folder, int runs, double scale)
    {
        Console.WriteLine("| Snapshots | Step | Time, s | CPU, s | Peak MB | Other |");
        Console.WriteLine("| --: | --- | --: | --: | --: | --- |");
        foreach (var snapshots in (int[])[0, (int)(10_000 * scale), (int)(100_000 * scale)])
        {
            var directory = Directory.CreateDirectory(Path.Join(folder, "aged"));
            await new AgedMeasurement(holdfast, restic, directory.FullName, snapshots, runs).MeasureAsync();
            directory.Delete(recursive: true);
        }
    }

    private async Task MeasureAsync()
    {
        await File.WriteAllTextAsync(PasswordFile, "correct horse battery staple");
        File.SetUnixFileMode(PasswordFile, UnixFileMode.UserRead);
        var source = Path.Join(directory, "source");
        DataSets.MakeSmallFiles(source, 50);
        Run(restic, "init");
        Run(holdfast, "backup", "--no-cache", source);
        var first = Path.GetFileName(Directory.GetFiles(Path.Join(Vault, "snapshots")).Single());
        var history = await AgedVault.FillAsync(Vault, PasswordFile, snapshots);
        Run("sync", "-f", Vault);

        // restic's cache holds plain copies of the vault's files, which only costs time with a local vault.
        Print("first `ls`, restic", Run(restic, "--no-cache", "ls", first));
        Print("first `ls`", Run(holdfast, "ls", first));
        Print("`ls`", Repeat(() => Run(holdfast, "ls", first[..8])));
        Print("`ls latest`", Repeat(() => Run(holdfast, "ls", "latest")));
        Print("small backup", Repeat(() => BackUpChange(source)));
        Print("check, no data read", Run(holdfast, "vault", "check"));
        MeasureWal();
        MeasureConsole(first, source, history.Count);
        if (history.Count > 0)
            MeasurePrune(history[..(history.Count / 100)]);
    }

    private Cost BackUpChange(string source)
    {
        File.AppendAllText(Path.Join(source, "changing"), "another line\n");
        return Run(holdfast, "backup", source);
    }

    private void MeasureWal()
    {
        using var server = new RestServer(holdfast, directory, TimeSpan.Zero);
        var spool = Directory.CreateDirectory(Path.Join(directory, "spool")).FullName;
        var (number, before) = (0, 0);
        var cost = Repeat(() =>
        {
            before = server.Requests;
            var segment = new WalSegment(++number, 16 << 20);
            File.WriteAllBytes(Path.Join(spool, segment.Name), segment.Content());
            return Run(holdfast, "database", "log", "orders", "--spool", spool, "--vault", server.UrlOf("vault"));
        });
        Print("store one WAL segment", cost, $"{server.Requests - before} requests");
    }

    private void MeasureConsole(string snapshot, string source, int generated)
    {
        using var cluster = new TrialCluster(holdfast);
        cluster.SignIn();
        cluster.AddAgedVault("aged", Vault, PasswordFile, generated + 1);
        var files = $"snapshots/{snapshot}/files?vault=aged&path={Uri.EscapeDataString(source)}";
        Print("console: directory", Repeat(() => cluster.Measure(files)));
        Print("console: snapshots", Repeat(() => cluster.Measure("snapshots?vault=aged")));
        var coverage = Repeat(() => cluster.Measure("coverage"));
        Print("console: coverage", coverage, $"the agent's peak is {cluster.AgentPeakMegabytes():0} MB");
    }

    private void MeasurePrune(List<string> forgotten)
    {
        foreach (var id in forgotten)
            File.Delete(Path.Join(Vault, "snapshots", id));
        var (copy, report) = (Path.Join(directory, "copy"), Path.Join(directory, "prune.json"));
        Run("cp", "-al", Vault, copy);
        var cost = Run("sh", "-c", "exec \"$0\" vault prune --json >\"$1\"", holdfast, report);
        var exclusive = (double)JsonNode.Parse(File.ReadAllText(report))!["statistics"]!["exclusiveMilliseconds"]!;
        Print("prune", cost, $"exclusive for {exclusive / 1000:0.0} s");
        Print("prune, restic", Run(restic, "--no-cache", "--repo", copy, "prune"));
    }

    private Cost Run(params string[] command) => Cost.Of(command, _environment);

    /// <summary>Returns the run with the median CPU time, after one run that fills the caches.</summary>
    private Cost Repeat(Func<Cost> step)
    {
        step();
        return Enumerable.Range(0, runs).Select(_ => step()).OrderBy(cost => cost.Cpu).ElementAt(runs / 2);
    }

    private void Print(string step, Cost cost, string other = "") =>
        Console.WriteLine(
            $"| {snapshots} | {step} | {cost.Wall:0.00} | {cost.Cpu:0.00} | {cost.PeakMegabytes:#} | {other} |"
        );
}
