using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Syncs;
using Holdfast.Protection.Reporting;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync conflicts</c>, <c>locks</c> and <c>unlock</c></summary>
internal static class SyncFileCommands
{
    public static Verb Conflicts()
    {
        var name = ClusterSyncCommands.Name();
        var verb = new Verb(
            "conflicts",
            "List the latest conflicts of a cluster sync, with their conflict copies.",
            "holdfast sync conflicts projects"
        )
        {
            name,
        };
        return verb.Does(
            (run, cancellationToken) =>
                run.ShowAsync(
                    SyncApi.ListConflicts.At(run.Get(name)),
                    list => Write(run.Report, list),
                    cancellationToken
                )
        );
    }

    public static Verb Locks()
    {
        var name = ClusterSyncCommands.Name();
        var limit = Arguments.Text("--limit", "The most locks to list, up to 1000. The default is 100.", "N");
        var verb = new Verb("locks", "List the locked files of a cluster sync.", "holdfast sync locks projects")
        {
            name,
            limit,
        };
        return verb.Does(
            async (run, cancellationToken) =>
            {
                var sync = (await run.Agent.CallAsync(SyncApi.Get.At(run.Get(name)), cancellationToken)).Sync;
                await run.ShowAsync(
                    SyncApi.ListLocks.At(sync.Name).With("limit", run.Get(limit)),
                    list => Write(run.Report, list, sync),
                    cancellationToken
                );
            }
        );
    }

    public static Verb Unlock()
    {
        var name = ClusterSyncCommands.Name();
        var path = new Argument<string>("PATH") { Description = "The file, as 'sync locks' shows it." };
        var yes = Confirmation.Option();
        var verb = new Verb(
            "unlock",
            "Break the lock on a file, so that other endpoints can write to it.",
            "holdfast sync unlock projects plans/budget.ods"
        )
        {
            name,
            path,
            yes,
        };
        return verb.Destructive((run, stop) => SyncPreviews.UnlockAsync(run.Agent, run.Get(name), run.Get(path), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    var request = new SyncUnlockRequest(run.Get(path));
                    var file = NameText.ForPeople(request.Path);
                    Confirmation.Ask(
                        run,
                        yes,
                        $"Break the lock on {file}? Edits at two endpoints then cause a conflict."
                    );
                    run.Report.Done(
                        await run.Agent.CallAsync(SyncApi.Unlock.At(run.Get(name)), request, cancellationToken)
                    );
                }
            );
    }

    private static void Write(Report report, SyncConflictList list)
    {
        var rows = list.Conflicts.Select<SyncConflictInfo, string[]>(one =>
            [Phrases.Instant(one.Time), one.Path, one.Endpoint, one.Copy]
        );
        SyncTables.Write(report, ["TIME", "PATH", "COPY FROM", "CONFLICT COPY"], rows, list.Total, "No conflicts.");
    }

    private static void Write(Report report, SyncLockList list, SyncInfo sync)
    {
        var rows = list.Locks.Select<SyncLockInfo, string[]>(one =>
            [Phrases.Instant(one.Since), one.Endpoint, Phrases.OrNothing(one.Holder), one.Path]
        );
        SyncTables.Write(report, ["SINCE", "ENDPOINT", "HOLDER", "PATH"], rows, list.Total, "No locked files.");

        // An empty list must not suggest that no file is open.
        if (!sync.Locking)
            report.Warn($"Sync {sync.Name} does not lock files. To turn that on, set 'locking: true'.");
        foreach (var failure in sync.Failures.Where(IsAboutLocking))
            report.Warn(SyncTables.Describe(failure));

        static bool IsAboutLocking(SyncFailureInfo failure) =>
            failure.Code.StartsWith("sync.locking-", StringComparison.Ordinal);
    }
}
