using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Declarations;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync test</c> and <c>holdfast sync preview</c>, of a saved sync or of a file.</summary>
internal static class SyncTrialCommands
{
    public static Verb Test()
    {
        var (verb, subject) = Create(
            "test",
            "Test each endpoint, and compare the sync with the existing data and the other syncs."
        );
        return verb.Does(
            async (run, cancellationToken) =>
            {
                var result = await subject.CallAsync(run, SyncApi.Test, SyncApi.TestDeclaration, cancellationToken);
                run.Report.Result(result, _ => Write(run.Report, result));
                return (int)(result.Passed ? ExitCode.Ok : ExitCode.Unavailable);
            }
        );
    }

    public static Verb Preview()
    {
        var (verb, subject) = Create("preview", "List what a cluster sync would change, and change nothing.");
        return verb.Does(
            async (run, cancellationToken) =>
            {
                var preview = await subject.CallAsync(
                    run,
                    SyncApi.Preview,
                    SyncApi.PreviewDeclaration,
                    cancellationToken
                );
                Show(run.Report, preview);
            }
        );
    }

    public static void Show(Report report, SyncPreview preview)
    {
        report.Result(preview, _ => Write(report, preview));
        SyncOutcomes.RequireSynced(preview.FailedPaths, dryRun: true);
    }

    private static (Verb, Subject) Create(string word, string description)
    {
        var subject = new Subject(
            new("SYNC") { Description = "The name of the sync.", Arity = ArgumentArity.ZeroOrOne },
            new("--file", "-f")
            {
                Description = "A file with one 'kind: Sync' document, instead of a name; '-' reads standard input.",
                HelpName = "FILE",
            }
        );
        string[] examples = [$"holdfast sync {word} projects", $"holdfast sync {word} -f sync.yaml"];
        return (new Verb(word, description, examples) { subject.Name, subject.File }, subject);
    }

    private static void Write(Report report, SyncTestResult result)
    {
        var table = new TextTable("ENDPOINT", "NODE", "CHECK", "RESULT", "DETAILS");
        foreach (var endpoint in result.Endpoints)
        {
            var node = Phrases.OrNothing(endpoint.Node);
            foreach (var check in endpoint.Checks)
                table.Row(endpoint.Endpoint, node, check.Name, check.Passed ? "ok" : "failed", check.Message);
        }

        table.Write(report.Out, report.Palette, report.Width);
        report.Line(result.Passed ? "All checks passed." : "Some checks failed.");
    }

    private static void Write(Report report, SyncPreview preview)
    {
        var rows = preview.Changes.Select<SyncPlannedChange, string[]>(change =>
            [
                change.Action,
                change.Endpoint,
                SizeText.Format(change.Bytes),
                change.From is null ? change.Path : $"{change.From} -> {change.Path}",
            ]
        );
        SyncTables.Write(report, ["ACTION", "ENDPOINT", "SIZE", "PATH"], rows, preview.Total, "No changes.");
        var counts = string.Join(
            ", ",
            preview.Counts.Where(one => one.Value > 0).Select(one => $"{one.Key} {one.Value}")
        );
        if (counts.Length > 0)
            report.Line($"Total: {counts}; up to {SizeText.Format(preview.Bytes)} to transfer. Nothing was changed.");
        SyncTables.Warn(report, preview.Failures, preview.FailedPaths + preview.Warnings);
        if (preview.Held is { } held)
            report.Warn($"The brake would hold this for confirmation. {held.Message}");
    }

    private sealed record Subject(Argument<string?> Name, Option<string?> File)
    {
        public async Task<T> CallAsync<T>(
            Invocation run,
            Contract<T> saved,
            Contract<string, T> unsaved,
            CancellationToken cancellationToken
        )
        {
            var (name, path) = (run.Get(Name), run.Get(File));
            if (name is null == path is null)
            {
                throw new UsageException(
                    "sync-or-file",
                    "Specify either a sync or a file.",
                    "'holdfast sync list' shows the names; -f takes a file."
                );
            }

            var file = path is null ? null : await DeclarationFile.ReadAsync(run, path, cancellationToken);
            run.Agent.AnswerLimit = ClusterSyncCommands.ScanLimit;
            return file is null
                ? await run.Agent.CallAsync(saved.At(name!), cancellationToken)
                : await run.Agent.CallAsync(unsaved, file.Text, cancellationToken);
        }
    }
}
