using Holdfast.Cli.Output;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Declarations;

namespace Holdfast.Cli.Declarations;

/// <summary>Changes of roles as text: what differs, and what must restart for it.</summary>
internal static class ChangesText
{
    private const string Unchanged = "unchanged";

    public static void WritePlanned(ApplyResponse plan, Report report)
    {
        foreach (var warning in plan.Warnings ?? []) report.Warn(warning);
        if (!plan.Changed) report.Line("No changes.");
        foreach (var change in ChangedObjects(plan))
            Write(change.Action, ObjectDocuments.LabelOf(change.Kind, change.Name), "", change.Fields, report);
        foreach (var policy in ChangedPolicies(plan))
            Write(policy.Action, $"policy {policy.Policy}", "", policy.Fields ?? [], report);
        foreach (var calendar in Changed(plan)) Write(calendar.Action, $"calendar {calendar.Calendar}", "", [], report);
        foreach (var change in plan.Changes.Where(change => change.Action != Unchanged))
        {
            var what = $"{(change.IsSync ? "sync" : change.IsJob ? "job" : "role")} {change.Role}";
            Write(change.Action, what, Restarts(change), change.Fields, report);
        }
    }

    public static void WriteDone(ApplyResponse applied, Report report)
    {
        foreach (var warning in applied.Warnings ?? []) report.Warn(warning);
        var (calendars, policies) = (Changed(applied), ChangedPolicies(applied));
        if (!applied.Changed) report.Line("No changes.");
        foreach (var change in ChangedObjects(applied))
        {
            var label = ObjectDocuments.LabelOf(change.Kind, change.Name);
            report.Line($"{char.ToUpperInvariant(label[0])}{label[1..]}: {Past(change.Action)}.");
        }

        foreach (var policy in policies) report.Line($"Policy {policy.Policy}: {Past(policy.Action)}.");
        foreach (var calendar in calendars) report.Line($"Calendar {calendar.Calendar}: {Past(calendar.Action)}.");
        foreach (var change in applied.Changes.Where(change => change.Action != Unchanged)) report.Line($"{(change.IsSync ? "Sync" : change.IsJob ? "Job" : "Role")} {change.Role}: {Past(change.Action)}{Restarts(change)}.");
    }

    private static CalendarChange[] Changed(ApplyResponse response) => [.. (response.Calendars ?? []).Where(calendar => calendar.Action != Unchanged)];

    private static PolicyChange[] ChangedPolicies(ApplyResponse response) => [.. (response.Policies ?? []).Where(policy => policy.Action != Unchanged)];

    private static IEnumerable<ObjectChange> ChangedObjects(ApplyResponse response) =>
        (response.Objects ?? []).Where(change => change.Action != Unchanged);

    private static void Write(string action, string what, string note, IReadOnlyList<FieldChange> fields, Report report)
    {
        var palette = report.Palette;
        report.Line(action switch
        {
            "create" => palette.Added($"+ {what}"),
            "delete" => palette.Removed($"- {what}"),
            _ => palette.Changed($"~ {what}") + note,
        });
        foreach (var field in fields)
        {
            report.Line((field.Before, field.After) switch
            {
                (null, var after) => palette.Added($"    + {field.Path}: {after}"),
                (var before, null) => palette.Removed($"    - {field.Path}: {before}"),
                var (before, after) => palette.Changed($"    ~ {field.Path}: {before} -> {after}"),
            });
        }
    }

    private static string Restarts(RoleChange change) => change.Restarts.Count == 0 ? "" : $" (restarts {string.Join(", ", change.Restarts)})";

    private static string Past(string action) => action switch { "create" => "created", "update" => "updated", "delete" => "deleted", _ => action };
}
