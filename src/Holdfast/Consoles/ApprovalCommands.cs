using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast approval …</c></summary>
internal static class ApprovalCommands
{
    public static VerbGroup Create() => new("approval", "Review requests that need a second administrator.", "holdfast approval list", "holdfast approval approve 3f2a91c05d7e")
    {
        List(),
        Show(),
        Approve(),
        Refuse(),
    };

    private static Verb List() => new Verb("list", "List pending and past approval requests.", "holdfast approval list")
        .Does((run, cancellationToken) => run.ShowAsync(ApprovalApi.List, all =>
        {
            if (all.Count == 0)
            {
                run.Report.Line("No approval requests.");
                return;
            }

            var table = new TextTable("ID", "STATE", "REQUESTED", "USER", "REQUEST");
            foreach (var approval in all) table.Row(approval.Id, approval.State.ToString().ToLowerInvariant(), Phrases.Instant(approval.At), approval.AskedBy, approval.What);
            table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
        }, cancellationToken));

    private static Verb Show()
    {
        var id = Id();
        return new Verb("show", "Show an approval request in full.", "holdfast approval show 3f2a91c05d7e") { id }
            .Does((run, cancellationToken) => run.ShowAsync(ApprovalApi.Get.At(run.Get(id)), detail => Write(detail, run.Report), cancellationToken));
    }

    private static Verb Approve()
    {
        var (id, yes) = (Id(), Confirmation.Option());
        return new Verb("approve", "Approve a request and run it immediately. You cannot approve your own requests.", "holdfast approval approve 3f2a91c05d7e") { id, yes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var detail = await run.Agent.CallAsync(ApprovalApi.Get.At(run.Get(id)), cancellationToken);
                if (!run.Json) Write(detail, run.Report);
                if (run.IsDryRun)
                {
                    var isPending = detail.Approval.State == ApprovalState.Waiting;
                    DryRun.Show(run, isPending ? $"Would approve and run the request of {detail.Approval.AskedBy}: {detail.Approval.What}." : $"Request {run.Get(id)} is {Phrases.Word(detail.Approval.State)}, so it cannot be approved.");
                    return (int)(isPending ? ExitCode.Ok : ExitCode.Conflict);
                }

                Confirmation.Ask(run, yes, "Approve this request?");
                // What was seen is what is approved.
                var done = await run.Agent.CallAsync(ApprovalApi.Approve.At(run.Get(id)), new ApprovalAnswer(detail.Approval.Digest), cancellationToken);
                run.Report.Result(done, result => run.Report.Line(result.Message));
                return (int)(done.Approval.State == Holdfast.Contracts.Approvals.ApprovalState.Done ? ExitCode.Ok : ExitCode.Conflict);
            });
    }

    private static Verb Refuse()
    {
        var (id, reason) = (Id(), Arguments.Text("--reason", "A reason to show to the requester.", "TEXT"));
        return new Verb("refuse", "Reject a request, or withdraw your own.", "holdfast approval refuse 3f2a91c05d7e --reason \"not today\"") { id, reason }
            .Does(async (run, cancellationToken) =>
            {
                var done = await run.Agent.CallAsync(ApprovalApi.Reject.At(run.Get(id)), new ApprovalRefusal(run.Get(reason)), cancellationToken);
                run.Report.Result(done, result => run.Report.Line(result.Message));
            });
    }

    private static void Write(ApprovalDetail detail, Report report)
    {
        var approval = detail.Approval;
        report.Line($"{approval.What}.");
        report.Line($"Requested by {approval.AskedBy} at {Phrases.Instant(approval.At)}{(approval.Reason is { } reason ? $": {reason}" : "")}; it is {approval.State.ToString().ToLowerInvariant()}{(approval.Outcome is { } outcome ? $": {outcome}" : "")}");
        report.Line($"{approval.Method} {approval.Path}");
        if (detail.Body is { } body) report.Line(body);
        else if (detail.BodyBytes > 0) report.Line($"Request body: {detail.BodyBytes} bytes; SHA-256 of the whole request: {approval.Digest}");
    }

    private static Argument<string> Id() => new("ID") { Description = "The request ID from 'holdfast approval list'." };
}
