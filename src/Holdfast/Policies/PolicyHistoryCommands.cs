using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Histories;

namespace Holdfast.Cli.Policies;

/// <summary>The commands that carry a policy's jobs and snapshots over a change.</summary>
internal static class PolicyHistoryCommands
{
    public static Verb Rename()
    {
        var name = PolicyCommands.Name();
        var newName = new Argument<string>("NEW-NAME") { Description = "Its new name." };
        const string Summary = "Rename a policy. Its jobs, snapshots and run history stay with it.";
        return new Verb("rename", Summary, "holdfast policy rename daily documents") { name, newName }.Does(
            async (run, stop) =>
            {
                var request = new RenamePolicyRequest(run.Get(newName));
                run.Report.Done(await run.Agent.CallAsync(PolicyApi.Rename.At(run.Get(name)), request, stop));
            }
        );
    }

    public static Verb Confirm()
    {
        var (name, yes) = (PolicyCommands.Name(), Confirmation.Option());
        const string Summary = "Update or delete the jobs that differ from their policy and wait for confirmation.";
        string[] examples = ["holdfast policy confirm gold --dry-run", "holdfast policy confirm gold"];
        return new Verb("confirm", Summary, examples) { name, yes }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var call = PolicyApi.Confirm.At(run.Get(name));
                    var result = await run.Agent.CallAsync(call.With("dryRun", true), stop);
                    var effects = EffectsOf(result);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, effects);
                        return;
                    }

                    if (!result.Jobs.IsEmpty || !result.Problems.IsEmpty)
                    {
                        Ask(run, yes, effects, $"Change these jobs of policy {run.Get(name)}?");
                        result = await run.Agent.CallAsync(call, stop);
                    }

                    var message = $"Policy {run.Get(name)}: {Plural.Of(result.Jobs.Length, "job")} changed.";
                    run.Report.Result(result, PolicyJson.Default.PolicyPreview, _ => run.Report.Line(message));
                }
            );
    }

    public static Verb Unmanaged()
    {
        var vault = Vault("List only this vault.");
        const string Summary =
            "List the snapshots that no retention rule applies to, such as those of a deleted policy.";
        return new Verb("unmanaged", Summary, "holdfast policy unmanaged") { vault }.Does(
            async (run, stop) =>
            {
                var list = await run.Agent.CallAsync(RetentionApi.ListUnmanaged.With("vault", run.Get(vault)), stop);
                run.Report.Result(list, _ => Write(list, run.Report));
                run.Report.WarnAll(list.Warnings);
                return (int)(list.Warnings.Count == 0 ? ExitCode.Ok : ExitCode.Unavailable);
            }
        );
    }

    public static Verb Adopt()
    {
        var (name, yes) = (PolicyCommands.Name(), Confirmation.Option());
        var vault = Vault("Adopt only in this vault. The default is every vault of the policy.");
        var histories = new Argument<string[]>("HISTORY")
        {
            Description = "IDs from 'holdfast policy unmanaged'. The default is the earlier backups of its items.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var item = new Option<string?>("--item")
        {
            Description = "The item that continues them, such as /srv/data. The default is the one with their paths.",
            HelpName = "ITEM",
        };
        const string Summary = "Put unmanaged snapshots under a policy's retention, which may then expire them.";
        string[] examples = ["holdfast policy adopt gold --dry-run", "holdfast policy adopt gold 5c657874d1e0"];
        return new Verb("adopt", Summary, examples) { name, histories, item, vault, yes }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var call = RetentionApi.Adopt.At(run.Get(name));
                    var named = run.Get(histories) is [_, ..] ids ? ids : null;
                    var request = new AdoptRequest(named, run.Get(item), run.Get(vault));
                    var result = await run.Agent.CallAsync(call.With("dryRun", true), request, stop);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, [result.Message, .. result.Effects]);
                        return;
                    }

                    if (result.Histories.Count > 0)
                    {
                        Ask(run, yes, result.Effects, $"Put these snapshots under the retention of {run.Get(name)}?");
                        var until = result.Histories.Max(history => history.Newest);
                        result = await run.Agent.CallAsync(call, request with { Until = until }, stop);
                    }

                    run.Report.Result(result, _ => run.Report.Line(result.Message));
                }
            );
    }

    public static Verb Expire()
    {
        var (vault, yes) = (Vault("The vault that has the history."), Confirmation.Option());
        vault.Required = true;
        var history = new Argument<string>("HISTORY") { Description = "An ID from 'holdfast policy unmanaged'." };
        var delay = new DurationOption(
            "--delay",
            "Keep the snapshots in the trash for this long.",
            TimeSpan.FromDays(7)
        );
        const string Summary = "Forget the snapshots of an unmanaged history, except those that are held or in use.";
        const string Example = "holdfast policy expire 5c657874d1e0 --vault office --dry-run";
        return new Verb("expire", Summary, Example) { history, vault, delay, yes }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var call = RetentionApi.Expire.At(run.Get(vault)!);
                    var request = new ExpireRequest(run.Get(history), Delay: Durations.Format(run.Get(delay)));
                    var plan = await run.Agent.CallAsync(call.With("dryRun", true), request, stop);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, plan.Message);
                        return;
                    }

                    Ask(run, yes, [plan.Message], "Forget these snapshots?");
                    var result = await run.Agent.CallAsync(call, request with { Until = plan.History.Newest }, stop);
                    run.Report.Result(result, _ => run.Report.Line(result.Message));
                }
            );
    }

    public static Verb AcceptChange()
    {
        var vault = new Argument<string>("VAULT") { Description = "The registered vault that the backup went to." };
        var snapshot = new Argument<string>("SNAPSHOT") { Description = "The ID that 'holdfast coverage' gives." };
        var yes = Confirmation.Option();
        const string Summary = "Accept a suspect change, or data that dropped out. The snapshots before it can expire.";
        const string Example = "holdfast vault accept-change office 4f2a9c1e --dry-run";
        return new Verb("accept-change", Summary, Example) { vault, snapshot, yes }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var call = RetentionApi.AcceptChange.At(run.Get(vault));
                    var request = new AcceptChangeRequest(run.Get(snapshot));
                    var plan = await run.Agent.CallAsync(call.With("dryRun", true), request, stop);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, plan.Message);
                        return;
                    }

                    Ask(run, yes, [plan.Message], "Accept the change?");
                    var result = await run.Agent.CallAsync(call, request, stop);
                    run.Report.Result(result, _ => run.Report.Line("The change is accepted."));
                }
            );
    }

    private static Option<string?> Vault(string description) =>
        new("--vault") { Description = description, HelpName = "NAME" };

    private static string[] EffectsOf(PolicyPreview preview) =>
        [
            .. preview.Problems.Concat(preview.Warnings).Select(Management.Policies.PolicyText.AsWritten),
            .. preview.Jobs.IsEmpty ? ["No change waits for confirmation."] : preview.Diff.Split('\n'),
        ];

    private static void Ask(Invocation run, Option<bool> yes, IEnumerable<string> effects, string question)
    {
        if (!run.Json)
        {
            foreach (var effect in effects)
                run.Report.Line(run.Report.Name(effect));
        }

        Confirmation.Ask(run, yes, question);
    }

    private static void Write(UnmanagedList list, Report report)
    {
        if (list.Histories.Count == 0)
        {
            report.Line(
                $"Every snapshot of this cluster{(list.Warnings.Count > 0 ? " that could be listed" : "")} "
                    + "is under a retention rule."
            );
            return;
        }

        var table = new TextTable("HISTORY", "VAULT", "SNAPSHOTS", "SIZE", "OLDEST", "NEWEST", "MADE BY", "OF");
        foreach (var history in list.Histories)
        {
            table.Row(
                history.Id,
                history.Vault,
                $"{history.Snapshots}",
                SizeText.Format(history.Bytes),
                Phrases.Instant(history.Oldest),
                Phrases.Instant(history.Newest),
                report.Name(MakerOf(history)),
                report.Name(RetentionText.SubjectOf(history))
            );
        }

        table.Write(report.Out, report.Palette, report.Width);
    }

    private static string MakerOf(UnmanagedHistory history) =>
        history.Kind == UnmanagedHistory.SafetyCopy
            ? "a recovery"
            : history.Owner?.Replace('/', ' ') ?? (history.FromJob ? "a job" : "a command");
}
