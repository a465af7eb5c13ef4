using System.Globalization;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Fleet;

/// <summary>The fleet for people. Everything passes <see cref="Escape"/>, because machines choose much of the text.</summary>
internal static class FleetText
{
    /// <summary>Makes visible what could move the cursor, forge a line, reverse text or pass for a style.</summary>
    public static string Escape(string text) =>
        string.Concat(
            text.Select(c =>
                char.IsControl(c) ? ControlCharacters.Escape(c)
                : c is >= '\uFDD0' and <= '\uFDEF' || char.GetUnicodeCategory(c) == UnicodeCategory.Format
                    ? $"\\u{(int)c:x4}"
                : c.ToString()
            )
        );

    public static void WriteList(FleetStatus fleet, Report report)
    {
        if (fleet.Server?.RetentionPausedSince is not null)
            report.Warn("Retention is paused after a recovery. Resume it: holdfast fleet complete-recovery");
        if (fleet.Server?.RecordsCopyError is { } error)
            report.Warn($"The fleet server's records were not copied off site: {Escape(error)}");
        if (fleet.Machines.Count == 0)
        {
            report.Line(
                fleet.Server is null
                    ? "The cluster has no fleet server. Add a resource of type fleet-server to a role."
                    : "No fleet machines yet. Add one: holdfast fleet add NAME"
            );
            return;
        }

        Table(
            report,
            ["MACHINE", "STATE", "LAST BACKUP", "RPO", "SIZE", "VERSION", "LAST CONTACT", "LAST COPY", "ERRORS"],
            fleet.Machines.Select(machine =>
                new[]
                {
                    machine.Name,
                    Phrases.Word(machine.State),
                    Instant(machine.Jobs.Max(job => job.LastBackup)),
                    Rpo(machine.Jobs.Min(job => job.RpoMet)),
                    SizeText.Format(machine.VaultBytes),
                    $"{machine.Client} {machine.Version}".Trim(),
                    Instant(machine.LastContact),
                    Instant(machine.LastCopy),
                    string.Join(' ', machine.Errors),
                }
            )
        );
    }

    public static void WriteMachine(FleetMachineDetail detail, Report report)
    {
        var machine = detail.Machine;
        Field("Machine", machine.Name);
        Field("State", Phrases.Word(machine.State));
        Field("Labels", string.Join(", ", machine.Settings.Labels ?? []));
        Field("Host name", machine.Hostname);
        Field("System", machine.Os);
        Field("Client", $"{machine.Client} {machine.Version}".Trim());
        Field("Enrolled", Instant(machine.Enrolled));
        Field("Last contact", Instant(machine.LastContact));
        Field(
            "Silent after",
            machine.Settings.SilentAfterSeconds is { } limit ? Durations.Format(TimeSpan.FromSeconds(limit)) : "default"
        );
        Field("Vault size", SizeText.Format(machine.VaultBytes));
        Field("Quota", machine.Settings.QuotaBytes is { } quota ? SizeText.Format(quota) : "default");
        Field("Last check", Instant(machine.LastCheck));
        foreach (var copy in machine.Jobs.SelectMany(job => job.Copies ?? []).DistinctBy(copy => copy.Location))
            Field("Last copy", $"{Instant(copy.LastCopy)} to {copy.Location}");
        foreach (var task in detail.Vault?.Tasks.Where(task => task.IsPending) ?? [])
            Field("Pending", task.Name);
        foreach (var loss in detail.Vault?.Losses ?? [])
            Field("Damage", loss);
        foreach (var error in machine.Errors)
            Field("Error", error);
        if (machine.Clones is [_, ..])
            Field("Note", $"If a clone is the real machine, run: holdfast fleet accept {machine.Name} CLONE");
        if (machine.Settings.DefaultExcludes == false)
            Field("Note", "The default exclusions are off.");
        foreach (var note in detail.Notes ?? [])
            Field("Note", note);
        if (detail.Activities is [_, ..] activities)
        {
            report.Line();
            WriteActivities(activities, report);
        }

        report.Line();
        if (machine.Jobs.Count == 0)
            report.Line("No policy applies to this machine.");
        Table(
            report,
            ["JOB", "POLICY", "LAST BACKUP", "RPO", "NEXT DUE"],
            machine.Jobs.Select(job =>
                new[] { job.Job, job.Policy, Instant(job.LastBackup), Rpo(job.RpoMet), Instant(job.NextDue) }
            )
        );
        if (detail.Runs.Count > 0)
            report.Line();
        Table(
            report,
            ["RUN", "JOB", "STARTED", "STATE", "SNAPSHOT", "REASON"],
            detail.Runs.Select(run =>
                new[] { run.Id, run.Job, Instant(run.Started), State(run), Short(run.Snapshot), run.Reason }
            )
        );

        void Field(string name, string? value) => report.Line($"{name + ":", -14}{Escape(Phrases.OrNothing(value))}");
    }

    public static void WriteActivities(IReadOnlyList<FleetActivity> activities, Report report)
    {
        if (activities.Count == 0)
            report.Line("No backup or restore is waiting or running.");
        var rows =
            from one in activities
            select new[] { one.Machine, one.Job, Phrases.Word(one.State), Instant(one.Since), one.Details };
        Table(report, ["MACHINE", "JOB", "STATE", "SINCE", "DETAILS"], rows);
    }

    public static void WriteTokens(FleetTokenList list, Report report)
    {
        if (list.Tokens.Count == 0)
            report.Line("No multi-use tokens. Create one: holdfast fleet token create NAME --count 200");
        var rows =
            from token in list.Tokens
            let labels = string.Join(", ", token.Settings.Labels ?? [])
            select new[] { token.Name, $"{token.Used} of {token.Count}", Instant(token.Expires), labels };
        Table(report, ["TOKEN", "USED", "EXPIRES", "LABELS"], rows);
    }

    public static void WriteSnapshots(FleetSnapshotList list, Report report)
    {
        if (list.Snapshots.Count == 0)
            report.Line("No snapshots yet.");
        Table(
            report,
            ["ID", "ARRIVED", "JOB", "STATE", "SIZE", "RETENTION", "PATHS"],
            list.Snapshots.Select(snapshot =>
                new[]
                {
                    Short(snapshot.Id),
                    Instant(snapshot.Arrived),
                    snapshot.Job,
                    snapshot.Damaged ? "damaged"
                    : snapshot.State is { } state ? Phrases.Word(state)
                    : "unreported",
                    SizeText.Format(snapshot.AddedBytes),
                    snapshot.Unmanaged ? "unmanaged"
                    : snapshot.Expired ? "expired"
                    : "kept",
                    string.Join(", ", snapshot.Paths),
                }
            )
        );
    }

    public static void WriteFiles(FleetFileList list, Report report)
    {
        report.Line($"{Escape(list.DisplayPath)}:");
        foreach (var file in list.Files)
            report.Line(
                Escape($"{file.Type, -8} {SizeText.Format(file.Size), 11}  {Instant(file.Modified), -20}  {file.Path}")
            );
        if (list.Truncated)
            report.Warn("The directory has more entries than are listed.");
    }

    public static void WriteLog(FleetLog log, Report report)
    {
        foreach (var line in log.Text.TrimEnd('\n').Split('\n'))
            report.Line(Escape(line.TrimEnd('\r')));
    }

    private static void Table(Report report, string[] headings, IEnumerable<string?[]> rows)
    {
        var (table, isEmpty) = (new TextTable(headings), true);
        foreach (var row in rows)
        {
            table.Row([.. row.Select(cell => Escape(Phrases.OrNothing(cell)))]);
            isEmpty = false;
        }

        if (!isEmpty)
            table.Write(report.Out, report.Palette, report.Width);
    }

    private static string State(FleetRun run) =>
        run is { State: FleetRunState.Running, BytesDone: { } done }
            ? $"running, {SizeText.Format(done)} of {SizeText.Format(run.BytesTotal)}"
            : Phrases.Word(run.State);

    private static string Instant(DateTimeOffset? time) => time is { } known ? Phrases.Instant(known) : Phrases.Nothing;

    private static string? Short(string? id) => id is { Length: > 8 } ? id[..8] : id;

    private static string? Rpo(bool? isMet) =>
        isMet is null ? null
        : isMet.Value ? "met"
        : "missed";
}
