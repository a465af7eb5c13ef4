using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Fleet;

/// <summary>The options for a fleet machine's settings.</summary>
internal sealed class FleetSettingsOptions
{
    private const string Default = "default";

    private readonly Option<string[]> _labels = Arguments.List(
        "--label",
        "The labels by which policies select it; '' for none.",
        "LABEL"
    );
    private readonly Option<string?> _quota = Arguments.Text(
        "--quota",
        "The size limit of its vault, such as 200G, or 'default'.",
        "SIZE"
    );
    private readonly Option<string?> _silentAfter = Arguments.Text(
        "--silent-after",
        "How long it may make no contact before an alert, such as 7d, or 'default' for one day.",
        "TIME"
    );
    private readonly Option<string?> _vss = Arguments.Text(
        "--vss",
        "Whether Windows reads files from a shadow copy. Default: on.",
        "on|off"
    );
    private readonly Option<string?> _excludes = Arguments.Text(
        "--default-excludes",
        "Whether to skip online-only cloud files, and Windows' app aliases and temporary files. Default: on.",
        "on|off"
    );

    public static int Seconds(TimeSpan time, string option) =>
        time.TotalSeconds is >= 1 and <= int.MaxValue
            ? (int)time.TotalSeconds
            : throw new UsageException("invalid", $"{option} must be at least 1s and less than 68 years.");

    public Verb AddTo(Verb verb)
    {
        verb.Add(_labels);
        verb.Add(_quota);
        verb.Add(_silentAfter);
        verb.Add(_vss);
        verb.Add(_excludes);
        return verb;
    }

    public bool AreGiven(Invocation run) =>
        run.Has(_labels) || run.Has(_quota) || run.Has(_silentAfter) || run.Has(_vss) || run.Has(_excludes);

    /// <summary>Changes the settings whose options were given.</summary>
    public FleetMachineSettings Apply(Invocation run, FleetMachineSettings settings)
    {
        if (run.Has(_labels))
            settings = settings with { Labels = run.Get(_labels) };
        if (run.Get(_quota) is { } quota)
            settings = settings with { QuotaBytes = quota == Default ? null : SizeText.Parse(quota) };
        if (run.Get(_silentAfter) is { } limit)
            settings = settings with { SilentAfterSeconds = limit == Default ? null : ParseSeconds(limit) };
        if (run.Get(_vss) is { } vss)
            settings = settings with { Vss = ParseSwitch(vss, _vss) };
        if (run.Get(_excludes) is { } excludes)
            settings = settings with { DefaultExcludes = ParseSwitch(excludes, _excludes) };
        return settings;
    }

    private static bool ParseSwitch(string text, Option option) =>
        Booleans.Parse(text) ?? throw new UsageException("invalid", $"{option.Name} must be on or off, not '{text}'.");

    private int ParseSeconds(string text) =>
        Durations.TryParse(text, out var time)
            ? Seconds(time, _silentAfter.Name)
            : throw new UsageException("invalid", $"{_silentAfter.Name}: {Durations.Complaint(text)}");
}
