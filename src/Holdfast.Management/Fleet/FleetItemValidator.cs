using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Fleet;

/// <summary>Checks a policy's fleet items, and refuses the policy's keys that the fleet server would ignore.</summary>
internal static partial class FleetItemValidator
{
    private const int MaxItems = 200;
    private const string NotForFleet = "does not apply to fleet items. Remove it, or move them to their own policy.";

    private static readonly string[] ScheduleKeys =
    [
        "zone",
        "days",
        "not-on",
        "window",
        "blackout",
        "jitter",
        "bandwidth",
        "pre-command",
        "post-command",
        "command-timeout",
    ];

    public static void Validate(Policy policy, ItemKindCatalog kinds, Action<string, string> report)
    {
        if (policy.Fleet is not { } items)
            return;
        if (items.Count > MaxItems)
            report("fleet", $"has {items.Count} items; the limit is {MaxItems}. Use patterns or labels.");

        HashSet<string> names = [];
        foreach (var (index, item) in items.Take(MaxItems).Index())
        {
            var field = $"fleet[{index}]";
            if (item is null)
            {
                report(field, "is empty.");
                continue;
            }

            if (!names.Add(FleetJobCompiler.NameOf(item, kinds)))
                report(
                    field,
                    $"is the second item named {FleetJobCompiler.NameOf(item, kinds)}. Give it its own 'name'."
                );
            CheckSelection(item, field, report);
            CheckSource(item, kinds, field, report);
        }

        CheckPolicyKeys(policy, report);
        if (!string.IsNullOrWhiteSpace(policy.Schedule?.When))
            CheckSchedules(policy, report);
    }

    private static void CheckSelection(PolicyFleetItem item, string field, Action<string, string> report)
    {
        if (item.Name is { } name && !EntityName.IsValid(name))
            report(
                $"{field}.name",
                $"is '{name}'; use 1 to 63 of a-z, 0-9 and '-', starting and ending with a letter or digit."
            );
        if (item is { Machines: null, Label: null })
            report(field, "needs 'machines' or 'label'. To select all, use machines: \"*\".");
        if (item.Machines is { } pattern && !NamePattern().IsMatch(pattern))
            report($"{field}.machines", $"is '{pattern}'; it must be one name or pattern of a-z, 0-9, '-', * and ?.");
        if (item.Label is { } label && !Label().IsMatch(label))
            report($"{field}.label", $"is '{label}'; it must be one label of 1 to 63 letters, digits and - _ . = :");
    }

    private static void CheckSource(
        PolicyFleetItem item,
        ItemKindCatalog kinds,
        string field,
        Action<string, string> report
    )
    {
        // A kind that refines another one has the same word.
        if (kinds.All.Where(one => one.Matches(item)).DistinctBy(one => one.Word).ToList() is not [var kind])
        {
            report(field, "needs exactly one of these keys: paths, command, whole-machine, image or database.");
            return;
        }

        foreach (var (index, path) in item.Paths.Index())
            Line($"paths[{index}]", path);
        foreach (var (index, pattern) in item.Exclude.Index())
            Line($"exclude[{index}]", pattern);
        if (item.Command is not null)
            Line("command", item.Command);
        kind.Validate(item, Report);

        if (!item.Exclude.IsEmpty && !kind.Keys.HasFlag(ItemKeys.Exclude))
            Report("exclude", "applies only to paths and whole-machine.");
        if (item.AllowEmpty == true && !kind.Keys.HasFlag(ItemKeys.AllowEmpty))
            Report("allowEmpty", "does not apply to an image or a database.");
        if (item.SqlServer is not null && !kind.Keys.HasFlag(ItemKeys.SqlServer))
            Report(SqlServerSource.Key, "needs exactly one path: the directory that SQL Server backs up into.");
        if (item is { Command: null, File: not null })
            Report("file", "applies only to a command.");
        if (item.MinSize is { } size && (item.Command is null || !ByteSize.TryParse(size, out _)))
            Report("min-size", "must be a size such as 10M, and applies only to a command.");
        if (item is { Database: null } and not { Data: null, Engine: null })
            Report(item.Data is null ? "engine" : "data", "applies only to a database.");

        void Report(string key, string message) => report($"{field}.{key}", message);

        void Line(string key, string? text)
        {
            if (!ItemPlaces.IsLine(text))
                Report(key, @"must be one line without control characters. Put a Windows path in 'single quotes'.");
        }
    }

    private static void CheckPolicyKeys(Policy policy, Action<string, string> report)
    {
        var verification = policy.Verification;
        (string Field, bool IsRefused)[] keys =
        [
            ("consistency", policy.Consistency is not null),
            ("rtoSeconds", policy.Rto is not null),
            ("retention.keep.tag", policy.Retention.Keep.ContainsKey("tag")),
            ("verification.proofWhen", verification.ProofWhen is not null),
            ("verification.scratch", verification.Scratch is not null),
            ("verification.sample", verification.Sample is not null),
            ("user", policy.Things.IsEmpty && policy.User is not null),
            ("schedule.preferred", policy.Things.IsEmpty && policy.Schedule is { Preferred.IsEmpty: false }),
            ("schedule.required", policy.Things.IsEmpty && policy.Schedule is { Required.IsEmpty: false }),
        ];
        foreach (var (field, _) in keys.Where(key => key.IsRefused))
            report(field, NotForFleet);
    }

    private static void CheckSchedules(Policy policy, Action<string, string> report)
    {
        var rules = policy.Schedule.Rules;
        foreach (var key in rules.Keys.Except(ScheduleKeys))
            report(JobFields.Of("backup", key), NotForFleet);
        foreach (var key in (string[])["pre-command", "post-command"])
        {
            if (rules.TryGetValue(key, out var command) && !ItemPlaces.IsLine(command.Text))
                report(JobFields.Of("backup", key), "must be one line for fleet items.");
        }

        try
        {
            if (rules.TryGetValue("command-timeout", out var timeout))
                _ = BackupSettings.ParseTimeout(timeout.Text ?? "");
        }
        catch (HoldfastException error)
        {
            report(JobFields.Of("backup", "command-timeout"), error.Message);
        }

        Check("backup", FleetJobCompiler.KeysOf(policy.Schedule));
        if (policy.Retention.When is { } prune)
            Check("prune", FleetJobCompiler.KeysOf(new() { When = prune }));
        if (policy.Verification.CheckWhen is { } check)
            Check("check", FleetJobCompiler.KeysOf(new() { When = check }));

        foreach (var (index, copy) in (policy.Copies ?? []).Index().Where(one => one.Item is not null))
        {
            FleetJobCompiler.ReadSchedule(policy, copy, out var problems);
            foreach (var (key, message) in problems)
                report($"copies[{index}].{key}", message);
            if (copy.Retention?.Keep.ContainsKey("tag") == true)
                report($"copies[{index}].retention.keep.tag", NotForFleet);
            if (copy.Retention?.When is not null && policy.Things.IsEmpty)
                report($"copies[{index}].retention.when", NotForFleet);
        }

        void Check(string purpose, ImmutableSortedDictionary<string, PropertyValue> keys)
        {
            FleetJobCompiler.ReadSchedule(keys, out var problems);
            foreach (var (key, message) in problems)
                report(JobFields.Of(purpose, key), message);
        }
    }

    [GeneratedRegex(@"^[a-z0-9*?-]{1,63}\z")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"^[A-Za-z0-9_.=:-]{1,63}\z")]
    private static partial Regex Label();
}
