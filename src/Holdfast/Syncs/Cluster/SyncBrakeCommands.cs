using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync confirm</c> and <c>holdfast sync reject</c></summary>
internal static class SyncBrakeCommands
{
    public static Verb Confirm() =>
        Decide(
            "confirm",
            "Apply the mass deletion, overwrite or rollback that a cluster sync's brake holds.",
            "Apply these changes?",
            _ => true,
            () => SyncApi.Confirm
        );

    public static Verb Reject() =>
        Decide(
            "reject",
            "Reject the held changes. A multi-way sync restores the files; a one-way sync keeps its copies.",
            "Reject these changes and keep the files?",
            held => held.CanReject,
            () => SyncApi.Reject
        );

    private static Verb Decide(
        string word,
        string description,
        string question,
        Func<HeldChange, bool> isPossible,
        Func<Contract<SyncDecisionRequest, Done>> operation
    )
    {
        var name = ClusterSyncCommands.Name();
        var id = Arguments.Text("--id", "Refuse unless the held changes still have this ID from 'sync show'.", "ID");
        var yes = Confirmation.Option();
        return new Verb(word, description, $"holdfast sync {word} projects") { name, id, yes }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var sync = (await run.Agent.CallAsync(SyncApi.Get.At(run.Get(name)), cancellationToken)).Sync;

                    // The request names the changes that were shown, so the agent refuses it if they have grown since.
                    // The agent also explains a sync that holds nothing, or something else.
                    var request = new SyncDecisionRequest(run.Get(id) ?? sync.Held?.Id ?? "");
                    if (sync.Held is { } held && held.Id == request.Id && isPossible(held))
                    {
                        SyncTables.Write(run.Report, held);
                        if (!run.IsDryRun)
                            Confirmation.Ask(run, yes, question);
                    }

                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            SyncPreviews.Decide(sync, word, request.Id, sync.Held is not null && isPossible(sync.Held))
                        );
                        return;
                    }

                    run.Report.Done(await run.Agent.CallAsync(operation().At(sync.Name), request, cancellationToken));
                }
            );
    }
}
