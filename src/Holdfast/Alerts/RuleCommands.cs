using System.Collections.Immutable;
using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Alerts;

/// <summary><c>holdfast alert rule …</c></summary>
internal static class RuleCommands
{
    public static VerbGroup Create() =>
        new(
            "rule",
            "List and change the rules that raise and route alerts.",
            "holdfast alert rule list",
            "holdfast alert rule set job-failed --severity critical"
        )
        {
            List(),
            Set(),
            Remove(),
        };

    private static Argument<string> Name() => new("RULE") { Description = "The rule's name." };

    private static Verb List() =>
        new Verb("list", "List the rules and the channels that they notify.", "holdfast alert rule list").Does(
            (run, cancellationToken) =>
                run.ShowAsync(AlertApi.ListRules, rules => Write(rules, run.Report), cancellationToken)
        );

    private static Verb Set()
    {
        var name = Name();
        var verb = new Verb(
            "set",
            "Create or change a rule. Settings that you omit are kept.",
            "holdfast alert rule set sync-conflict --disable",
            "holdfast alert rule set gold --trigger job-failed --severity critical --subject 'job:gold-*' --notify admins --notify 15m=pager"
        )
        {
            name,
        };
        var options = new RuleOptions(verb);
        return verb.Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var rules = await run.Agent.CallAsync(AlertApi.ListRules, cancellationToken);
                    var present = rules.FirstOrDefault(known => known.Name == run.Get(name));
                    var rule = options.Apply(run, run.Get(name), present);
                    await options.RequireChannelsAsync(run, rule, cancellationToken);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, SettingChanges.Between($"rule {rule.Name}", present, rule));
                        return;
                    }

                    run.Report.Done(await run.Agent.CallAsync(AlertApi.PutRule.At(rule.Name), rule, cancellationToken));
                }
            );
    }

    private static Verb Remove()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb(
            "remove",
            "Delete a custom rule, or reset a built-in rule to its defaults.",
            "holdfast alert rule remove gold"
        )
        {
            name,
            yes,
        }
            .Destructive((run, stop) => AlertPreviews.RemoveRuleAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Delete the settings of rule {run.Get(name)}?");
                    run.Report.Done(
                        await run.Agent.CallAsync(AlertApi.DeleteRule.At(run.Get(name)), cancellationToken)
                    );
                }
            );
    }

    private static void Write(ImmutableArray<AlertRule> rules, Report report)
    {
        var table = new TextTable("RULE", "TRIGGER", "SEVERITY", "STATE", "CHANNELS", "SUBJECTS");
        foreach (var rule in rules)
            table.Row(
                rule.Name,
                RuleOptions.NameOf(rule.Trigger),
                Phrases.Word(rule.Severity),
                rule.Disabled ? "disabled"
                    : rule.Problem is null ? "active"
                    : "undeliverable",
                Phrases.OrNothing(string.Join(", ", rule.DeliversTo ?? [])),
                rule.Subjects.IsEmpty ? "all" : string.Join(", ", rule.Subjects)
            );
        table.Write(report.Out, report.Palette, report.Width);
        foreach (var problem in rules.Select(rule => rule.Problem).OfType<string>().Distinct())
            report.Warn(problem);
    }
}
