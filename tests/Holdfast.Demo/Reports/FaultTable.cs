using System.Globalization;
using System.Reflection;
using System.Text;
using Holdfast.Demo.Faults;

namespace Holdfast.Demo.Reports;

/// <summary>The table of results in a document: what is between its markers is replaced, the text around it stays.</summary>
internal static class FaultTable
{
    private const string End = "<!-- end of results -->";

    /// <summary>Makes sure that there is such a document.</summary>
    /// <exception cref="InvalidOperationException">There is none, or it has no place for the table.</exception>
    public static void Require(string path, StoreChoice store)
    {
        if (!File.Exists(path) || Split(File.ReadAllText(path), store) is null) throw new InvalidOperationException($"{path} needs the marker lines '{Begin(store)}' and '{End}'.");
    }

    /// <summary>Writes the results.</summary>
    /// <param name="options">What was asked for.</param>
    /// <param name="reports">What came of it.</param>
    /// <param name="load">How many processes wanted to run on the machine, on average, in the minute before.</param>
    public static void Write(DemoOptions options, IReadOnlyList<FaultReport> reports, string load)
    {
        var (before, after) = Split(File.ReadAllText(options.Table!), options.Store)!.Value;
        var version = typeof(FaultTable).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+');
        var commit = version.Length > 1 ? $", commit {version[1][..Math.Min(10, version[1].Length)]}" : "";
        var text = new StringBuilder(before).AppendLine(Begin(options.Store))
            .AppendLine(CultureInfo.InvariantCulture, $"Measured {TimeProvider.System.GetUtcNow():yyyy-MM-dd HH:mm} UTC with version {version[0]}{commit}, on {Environment.ProcessorCount} cores (load {load} at the start): {reports.Count} faults, {reports.Count(report => report.Failure is not null)} with an unexpected result.")
            .AppendLine()
            .AppendLine("| fault | description | profile | restarts / resets | echo: worst gap | orders: worst gap | acknowledged / lost | two owners | redundant after | expected | verdict |")
            .AppendLine("| --- | --- | --- | --: | --: | --: | --: | --: | --: | --- | --- |");
        foreach (var report in reports) text.AppendLine(Row(report));
        text.AppendLine().AppendLine("Not applicable to this store:").AppendLine();
        foreach (var name in FaultCatalog.Names)
        {
            if (FaultCatalog.WhyNot(name, options.Store) is { } why) text.AppendLine(CultureInfo.InvariantCulture, $"- {name}: {why}.");
        }

        File.WriteAllText(options.Table!, text.AppendLine(End).Append(after).ToString());
    }

    private static string Begin(StoreChoice store) => store == StoreChoice.Etcd ? "<!-- results -->" : "<!-- results with a shared database -->";

    private static (string Before, string After)? Split(string document, StoreChoice store)
    {
        var begin = document.IndexOf(Begin(store), StringComparison.Ordinal);
        var end = begin < 0 ? -1 : document.IndexOf(End, begin, StringComparison.Ordinal);
        return end < 0 ? null : (document[..begin], document[(end + End.Length)..].TrimStart('\n'));
    }

    private static string Row(FaultReport report)
    {
        var expected = report.Fault.Expectation.Text + (report.Fault.Expectation == Expectation.StopsInTime && report.LastStop is { } stop ? $" (all stopped after {Milliseconds(stop)})" : "");
        var measured = report.Results.Count == 0 ? "| - | - | - | - | - | - | -"
            : $"| {report.Results[0].Profile} | {report.Results.Sum(result => result.Restarts)} / {report.Results[0].Resets} | {Gap("echo")} | {Gap("orders")} | {report.Acknowledged} / {report.Results.Max(result => result.AcknowledgedLost)} | {report.Results.Sum(result => result.DoubleActive)} | {Seconds(report.Redundancy!.Value)}";
        return $"| {report.Fault.Name} | {Cell(report.Fault.Summary)} {measured} | {expected} | {(report.Failure is { } failure ? $"**unexpected**: {Cell(failure)}" : "as expected")} |";

        string Gap(string role) => Milliseconds(TimeSpan.FromMilliseconds(report.Results.First(result => result.Role == role).OutageMs));
    }

    private static string Cell(string text) => text.Replace("|", "\\|", StringComparison.Ordinal).ReplaceLineEndings(" ");

    private static string Milliseconds(TimeSpan time) => time.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture) + " ms";

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture) + " s";
}
