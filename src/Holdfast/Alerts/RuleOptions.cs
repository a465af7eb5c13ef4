using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Cli.Alerts;

/// <summary>The options of <c>alert rule set</c>.</summary>
internal sealed class RuleOptions
{
    private const string DefaultChannel = "admins";

    private readonly Option<string?> _trigger = Arguments.Text(
        "--trigger",
        "The condition, as in 'holdfast alert rule list'. Required for a new rule.",
        "TRIGGER"
    );
    private readonly Option<string?> _severity = AlertCommands.Severity(
        "info, warning or critical. The default is warning."
    );
    private readonly Option<string[]> _subjects = Arguments.List(
        "--subject",
        "Patterns of the subjects that it applies to, such as 'job:gold-*', or '*' for all.",
        "PATTERNS"
    );
    private readonly Option<double?> _threshold = new("--threshold")
    {
        Description = "The limit in the trigger's unit: seconds, or percent of free space.",
        HelpName = "NUMBER",
    };
    private readonly DurationOption _for = new("--for", "How long the condition must last.", TimeSpan.Zero);
    private readonly Option<int?> _count = new("--count")
    {
        Description = "How often an event must occur. The default is 1.",
        HelpName = "N",
    };
    private readonly DurationOption _within = new("--within", "The period for --count.", TimeSpan.FromHours(1));
    private readonly Option<string[]> _notify = Arguments.Repeated(
        "--notify",
        "An escalation step: channels to notify at once, or after a delay without acknowledgement. The default is admins, the default channel.",
        "[DELAY=]CHANNELS"
    );
    private readonly Option<bool> _noNotify = new("--no-notify") { Description = "Only show its alerts." };
    private readonly Option<bool> _enable = new("--enable") { Description = "Enable the rule." };
    private readonly Option<bool> _disable = new("--disable") { Description = "Disable the rule." };

    public RuleOptions(Verb verb)
    {
        Option[] all =
        [
            _trigger,
            _severity,
            _subjects,
            _threshold,
            _for,
            _count,
            _within,
            _notify,
            _noNotify,
            _enable,
            _disable,
        ];
        foreach (var option in all)
            verb.Add(option);
    }

    public static string NameOf(AlertTrigger trigger) =>
        JsonSerializer.SerializeToElement(trigger, AlertApiJson.Default.AlertTrigger).GetString()!;

    /// <summary>Returns the rule with the given options applied.</summary>
    public AlertRule Apply(Invocation run, string name, AlertRule? present)
    {
        RequireAtMostOne(run, _enable, _disable);
        RequireAtMostOne(run, _notify, _noNotify);
        var trigger = run.Get(_trigger) is { } given
            ? ParseTrigger(given)
            : present?.Trigger
                ?? throw new UsageException(
                    "rule-option",
                    $"The rule {name} does not exist.",
                    "To create it, give --trigger."
                );
        var rule = present
            ?? new AlertRule
            {
                Name = name,
                Trigger = trigger,
                Escalation = [new(TimeSpan.Zero, [DefaultChannel])],
                Revision = Revisions.None,
            };
        return rule with
        {
            Trigger = trigger,
            Severity = run.Get(_severity) is { } severity
                ? Enum.Parse<AlertSeverity>(severity, ignoreCase: true)
                : rule.Severity,
            Subjects = run.Has(_subjects) ? [.. run.Get(_subjects)] : rule.Subjects,
            Threshold = run.Get(_threshold) ?? (trigger == rule.Trigger ? rule.Threshold : null),
            For = run.Has(_for) ? run.Get(_for) : rule.For,
            Count = run.Get(_count) ?? rule.Count,
            Within = run.Has(_within) ? run.Get(_within) : rule.Within,
            Escalation =
                run.Has(_notify) || run.Get(_noNotify) ? [.. run.Get(_notify).Select(ParseStep)] : rule.Escalation,
            Disabled = run.Get(_disable) || (rule.Disabled && !run.Get(_enable)),
        };
    }

    /// <summary>Refuses a <c>--notify</c> that names an unknown channel.</summary>
    public async Task RequireChannelsAsync(Invocation run, AlertRule rule, CancellationToken cancellationToken)
    {
        if (!run.Has(_notify))
            return;
        var channels = await run.Agent.CallAsync(AlertApi.ListChannels, cancellationToken);
        var known = channels.Select(channel => channel.Name).Append(DefaultChannel).Distinct().ToList();
        if (rule.Escalation.SelectMany(step => step.Channels).Except(known).FirstOrDefault() is { } unknown)
            throw new UsageException(
                "rule-option",
                $"--notify: {NearestName.Sentence("channel", unknown, known)}",
                "See 'holdfast alert channel list'."
            );
    }

    private static void RequireAtMostOne(Invocation run, Option first, Option second)
    {
        if (run.Has(first) && run.Has(second))
            throw new UsageException("rule-option", $"{first.Name} and {second.Name} cannot be combined.");
    }

    private static AlertTrigger ParseTrigger(string text)
    {
        var known = Enum.GetValues<AlertTrigger>().ToDictionary(NameOf);
        return known.TryGetValue(text, out var trigger)
            ? trigger
            : throw new UsageException(
                "rule-option",
                $"--trigger: '{text}' is not a trigger.",
                $"Use one of {string.Join(", ", known.Keys)}."
            );
    }

    private static EscalationStep ParseStep(string text)
    {
        var (parts, after) = (text.Split('=', 2), TimeSpan.Zero);
        if (parts is [var delay, _] && !Durations.TryParse(delay, out after))
            throw new UsageException("rule-option", $"--notify: {Durations.Complaint(delay)}");
        return new(after, [.. parts[^1].Split(',', StringSplitOptions.TrimEntries)]);
    }
}
