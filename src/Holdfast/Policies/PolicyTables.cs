using System.Collections.Immutable;
using Holdfast.Cli.Output;
using Holdfast.Configuration;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies;
using Holdfast.Management.Policies.Kinds;
using PolicyText = Holdfast.Management.Policies.PolicyText;

namespace Holdfast.Cli.Policies;

/// <summary>Policies for people.</summary>
internal static class PolicyTables
{
    private const string NoPolicies = "No policies yet. Define one with 'kind: Policy': holdfast apply -f policy.yaml";

    public static void WriteList(ImmutableArray<Policy> policies, IReadOnlyList<PolicyStatusInfo> statuses, Report report)
    {
        if (policies.IsEmpty)
        {
            report.Line(NoPolicies);
            return;
        }

        var table = new TextTable("POLICY", "STATE", "SCHEDULE", "VAULTS", "RPO", "ITEMS");
        foreach (var policy in policies)
        {
            var status = statuses.FirstOrDefault(known => known.Policy == policy.Name)?.Status ?? (policy.Suspended ? PolicyStatus.Suspended : PolicyStatus.Unknown);
            table.Row(
                policy.Name, Phrases.Word(status), policy.Schedule.When, string.Join(", ", policy.AllVaults),
                policy.Rpo is { } rpo ? Durations.Format(rpo) : Phrases.Nothing,
                string.Join(", ",
                    policy.Things.Select(thing => $"{ItemKindCatalog.Default.Of(thing).DocumentedWord} {thing.Name}")
                    .Concat((policy.Fleet ?? []).Select(item => $"fleet {item.Machines ?? $"label {item.Label}"}"))));
        }

        table.Write(report.Out, report.Palette, report.Width);
    }

    public static void WriteStatuses(IReadOnlyList<PolicyStatusInfo> statuses, Report report)
    {
        if (statuses.Count == 0)
        {
            report.Line(NoPolicies);
            return;
        }

        var table = new TextTable("POLICY", "STATUS", "REASON");
        foreach (var status in statuses) table.Row(status.Policy, Phrases.Word(status.Status), Phrases.OrNothing(status.Reason));
        table.Write(report.Out, report.Palette, report.Width);
        WriteFleet(statuses, report);
    }

    public static void WriteFleet(IEnumerable<PolicyStatusInfo> statuses, Report report)
    {
        var lines = statuses.SelectMany(status => status.Fleet ?? [], (status, match) => $"{status.Policy}: {Describe(match)}").ToList();
        if (lines.Count > 0) report.Line();
        foreach (var line in lines) report.Line(line);
    }

    public static void WriteThings(ImmutableArray<ThingCompliance> things, Report report)
    {
        report.Line();
        if (things.IsEmpty)
        {
            report.Line("No protected items have been evaluated yet.");
            return;
        }

        var table = new TextTable("ITEM", "STATE", "REASON");
        foreach (var thing in things) table.Row(DisplayNames.OfItem(thing.Key), thing.UnreachableVaults is null ? thing.State.ToString().ToLowerInvariant() : "unreachable", thing.Sentence);
        table.Write(report.Out, report.Palette, report.Width);
    }

    public static void WritePreview(string policy, PolicyPreview preview, Report report)
    {
        report.Line($"Policy {policy}:");
        foreach (var problem in preview.Problems) report.Line($"  {report.Palette.Removed("error")}: {PolicyText.AsWritten(problem)}");
        foreach (var warning in preview.Warnings) report.Line($"  note: {PolicyText.AsWritten(warning)}");
        foreach (var job in preview.Jobs)
        {
            var purpose = job.Purpose == "proof" ? "verification" : job.Purpose;
            var item = job.Thing is { } thing ? $"{DisplayNames.OfItem(thing)} in " : "";
            var work = purpose is null ? job.Name : $"{purpose} of {item}vault {job.Vault} (job {job.Name})";
            report.Line($"  {job.Action} {work}");
        }

        foreach (var match in preview.Fleet ?? []) report.Line($"  {Describe(match)}");
        foreach (var sentence in preview.Size?.Summary ?? []) report.Line($"  {sentence}");
        if (preview.Jobs.Any() && preview.Jobs.All(job => job.Action == "create")) return; // The diff repeats them.
        foreach (var line in preview.Diff.Split('\n', StringSplitOptions.RemoveEmptyEntries)) report.Line($"    {line}");
    }

    private static string Describe(PolicyFleetMatch match) => $"fleet item {match.Item} matches " + match.Machines switch
    {
        null => "unknown machines",
        [] => "no machine",
        var names => $"{Plural.Of(names.Count, "machine")}: {MachineNames.Of(names, limit: 20)}",
    };
}
