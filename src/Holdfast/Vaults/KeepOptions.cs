using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary>The rules of forget as options, named as restic names them.</summary>
internal sealed class KeepOptions
{
    private readonly Option<int> _last = Count("--keep-last", "Keep the last N snapshots.");
    private readonly Option<int> _hourly = Count("--keep-hourly", "Keep one snapshot for each of the last N hours that have one.");
    private readonly Option<int> _daily = Count("--keep-daily", "Keep one snapshot for each of the last N days that have one.");
    private readonly Option<int> _weekly = Count("--keep-weekly", "Keep one snapshot for each of the last N weeks that have one.");
    private readonly Option<int> _monthly = Count("--keep-monthly", "Keep one snapshot for each of the last N months that have one.");
    private readonly Option<int> _yearly = Count("--keep-yearly", "Keep one snapshot for each of the last N years that have one.");
    private readonly Option<KeepSpan> _within = Span("--keep-within", "Keep all snapshots within this period before the newest.");
    private readonly Option<KeepSpan> _withinHourly = Span("--keep-within-hourly", "Keep one snapshot per hour within this period.");
    private readonly Option<KeepSpan> _withinDaily = Span("--keep-within-daily", "Keep one snapshot per day within this period.");
    private readonly Option<KeepSpan> _withinWeekly = Span("--keep-within-weekly", "Keep one snapshot per week within this period.");
    private readonly Option<KeepSpan> _withinMonthly = Span("--keep-within-monthly", "Keep one snapshot per month within this period.");
    private readonly Option<KeepSpan> _withinYearly = Span("--keep-within-yearly", "Keep one snapshot per year within this period.");
    private readonly Option<string[]> _tags = Arguments.Repeated("--keep-tag", "Keep snapshots that have all of these tags.", "TAG,TAG");

    public Verb AddTo(Verb command)
    {
        // restic's -H for --keep-hourly is --host here.
        foreach (var (option, alias) in (ReadOnlySpan<(Option, string)>)[(_last, "-l"), (_daily, "-d"), (_weekly, "-w"), (_monthly, "-m"), (_yearly, "-y")]) option.Aliases.Add(alias);
        foreach (var option in (ReadOnlySpan<Option>)[_last, _hourly, _daily, _weekly, _monthly, _yearly, _within, _withinHourly, _withinDaily, _withinWeekly, _withinMonthly, _withinYearly, _tags]) command.Add(option);
        return command;
    }

    public KeepRules Read(Invocation run) => new()
    {
        Last = run.Get(_last),
        Hourly = run.Get(_hourly),
        Daily = run.Get(_daily),
        Weekly = run.Get(_weekly),
        Monthly = run.Get(_monthly),
        Yearly = run.Get(_yearly),
        Within = run.Get(_within),
        WithinHourly = run.Get(_withinHourly),
        WithinDaily = run.Get(_withinDaily),
        WithinWeekly = run.Get(_withinWeekly),
        WithinMonthly = run.Get(_withinMonthly),
        WithinYearly = run.Get(_withinYearly),
        Tags = [.. run.Get(_tags).Select(SnapshotFilter.TagList)],
        Zone = run.Surroundings.Time.LocalTimeZone,
    };

    private static Option<int> Count(string name, string help) => new(name)
    {
        Description = help,
        HelpName = "N",
        CustomParser = result => Parsed<int>(result, text => text == "unlimited" ? KeepRules.Unlimited
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null, $"{name} needs a number, or unlimited."),
    };

    private static Option<KeepSpan> Span(string name, string help) => new(name)
    {
        Description = help,
        HelpName = "2y5m7d3h",
        CustomParser = result => Parsed<KeepSpan>(result, text => KeepSpan.TryParse(text, out var span) ? span : null, $"{name} needs a positive period such as 2y5m7d3h."),
    };

    private static T Parsed<T>(ArgumentResult result, Func<string, T?> parse, string complaint)
        where T : struct
    {
        if (parse(result.Tokens[0].Value) is { } value) return value;
        result.AddError(complaint);
        return default;
    }
}
