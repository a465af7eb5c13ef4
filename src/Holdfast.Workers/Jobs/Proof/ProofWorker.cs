using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Proofs;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Databases;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Proves that a snapshot can be restored: by restoring it to scratch and comparing, or, where it is of a database, by
/// starting the server on it. What it finds is the run's row in the ledger: the evidence, and by its end the
/// evidence's age.
/// </summary>
internal sealed class ProofWorker(TimeProvider time) : Worker<ProofJob>(ProofJob.Kind)
{
    protected override async Task<WorkerMessage.Result> RunAsync(
        ProofJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        // A scheduled job creates its directory. For a single test, a missing one is more likely a typing error.
        if (File.Exists(job.Scratch) || (job.Snapshot is not null && !Directory.Exists(job.Scratch)))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "proof.bad-scratch",
                $"The scratch directory {job.Scratch} is not a directory on this node.",
                "Create it, or choose another."
            );
        var scratch = Path.Combine(job.Scratch, $"holdfast-proof-{assignment.Job}");
        await using var opened = await WorkerVault.OpenAsync(
            job.Vault,
            assignment,
            VaultUse.Shared,
            talk,
            time,
            stop,
            asItIs: true
        );
        return await opened.WhileLockedAsync(async () =>
        {
            ConcurrentQueue<string> unreadable = [];
            var all = await SnapshotFiles.ListAsync(
                opened.Repository,
                (file, error) =>
                {
                    talk.Log($"skipped {file}: {error.Message}");
                    unreadable.Enqueue(DatabaseTexts.Unreadable(file, error));
                },
                opened.Working
            );
            await opened.Repository.LoadIndexAsync(opened.Working); // After the list, so that it covers a backup that has just finished.
            var filter = SnapshotSelection.ForJob(assignment, time) with
            {
                Owner = ClusterSelection.ForReading(assignment, all),
                Hosts = job.Host is { } host ? [host] : [],
                TagLists = job.Tags.ToList() is { Count: > 0 } tags ? [tags] : [],
            };
            var tested = (
                job.Snapshot is { } id
                    ? new SnapshotChoice(id, "").Find(all, filter)
                    : SnapshotData.FindNewest(assignment, all, filter)
            )
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "proof.nothing",
                    "The vault has no snapshot to verify.",
                    "Run a backup first, or check the job's host and tags. Snapshots of other clusters do not count, "
                        + "nor do those of a database or file system that was replaced."
                );
            if (job.Snapshot is not null && DatabaseFacts.Of(tested) is { Type: DatabaseBackupType.Log })
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "proof.not-a-base",
                    $"Snapshot {tested.ShortId} holds only a part of a database's log.",
                    "Name a base backup, or run 'holdfast database verify' with a target."
                );
            talk.Log(
                $"verifying snapshot {tested.ShortId} of {tested.Hostname}, {tested.Time.UtcDateTime:yyyy-MM-dd HH:mm}Z"
            );
            var guests = new UnbootedVms(opened, assignment, talk);
            if (job.Boot is { } boot)
            {
                if (
                    !tested.Facts.IsMachine
                    && await ImageSnapshot.FindAsync(opened.Repository, tested, opened.Working) is null
                )
                    throw new HoldfastException(
                        ErrorKind.Invalid,
                        "image.not-one",
                        $"Snapshot {tested.ShortId} is not an image, so it cannot be booted.",
                        "Set the job's host and tags to select images, or remove boot."
                    );
                var restored = await ProveAsync(opened, tested, scratch, job.SampleBytes, talk);
                if (!restored.Completed)
                    return restored;
                var booted = await new BootProof(opened, talk, time).RunAsync(restored, tested, boot, scratch);
                return await guests.AddToAsync(booted, tested);
            }

            return DatabaseFacts.Of(tested) is { } database
                ? await ProveAsync(
                    opened,
                    DatabaseCatalog.ChainOf(DatabaseCatalog.Of(all), database.Name, database.Id),
                    unreadable,
                    tested,
                    scratch,
                    job,
                    talk
                )
                : await guests.AddToAsync(await ProveAsync(opened, tested, scratch, job.SampleBytes, talk), tested);
        });
    }

    private async Task<WorkerMessage.Result> ProveAsync(
        WorkerVault opened,
        Snapshot snapshot,
        string scratch,
        long? sample,
        WorkerTalk talk
    )
    {
        var begun = time.GetTimestamp();
        var proof = new SnapshotProof(opened.Repository, time);
        var found = await talk.WhileTellingAsync(proof.Meter.Read, time, () => proof.RunAsync(
                new ProofRequest
                {
                    Tree = snapshot.Tree,
                    Scratch = scratch,
                    SampleBytes = sample,
                    OnFinding = talk.Log,
                },
                opened.Working
            ));
        var what =
            $"{(sample is null ? "" : "a sample of ")}snapshot {snapshot.ShortId} of {snapshot.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)}Z";
        var figures = FiguresOf(snapshot, begun)
            .Add("files", found.Files)
            .Add("bytes", found.Bytes)
            .Add("verified", found.VerifiedFiles)
            .Add("sourceSame", found.SourceSame)
            .Add("sourceChanged", found.SourceChanged)
            .Add("sourceDiffers", found.SourceDiffers)
            .Add("failures", found.Failures);
        return found.IsProven
            ? new WorkerMessage.Result(
                Completed: true,
                $"{what} was restored and verified: {Phrases.Count((int)found.Files, "file", "files")}, {SizeText.Format(found.Bytes)}",
                Figures: figures,
                Proved: snapshot.LastingId
            )
            : new WorkerMessage.Result(
                Completed: false,
                found.Files == 0
                    ? $"{what} has no files to verify"
                    : $"{what} failed verification: {string.Join(", and ", FaultsOf(found))}; see the job's log",
                ErrorClass.Permanent,
                Figures: figures,
                Proved: snapshot.LastingId
            );
    }

    private async Task<WorkerMessage.Result> ProveAsync(
        WorkerVault opened,
        IReadOnlyList<DatabaseSnapshot> chain,
        IEnumerable<string> unreadable,
        Snapshot tested,
        string scratch,
        ProofJob job,
        WorkerTalk talk
    )
    {
        var (begun, facts) = (time.GetTimestamp(), chain[^1].Facts);
        var engine = DatabaseEngines.Of(facts, job.Programs, time);
        var rehearsal = new DatabaseRehearsal(engine, opened.Repository, time);
        if (Directory.Exists(scratch))
            Directory.Delete(scratch, recursive: true); // Of a proof that was killed.
        DatabaseProof proof;
        try
        {
            var proving = job.Snapshot is null
                ? rehearsal.ProveLatestAsync(chain, scratch, opened.Working)
                : rehearsal.ProveAsync(chain, RecoveryTarget.Immediate, tested.Id, scratch, opened.Working);
            proof = (await proving).WithUnreadable(unreadable);
        }
        finally
        {
            if (Directory.Exists(scratch))
                Directory.Delete(scratch, recursive: true);
        }

        foreach (var check in proof.Checks)
            talk.Log($"{check.Status}: {check.What}: {check.Finding}");
        foreach (var warning in proof.Warnings)
            talk.Log("warning: " + warning);
        var bad = proof.Checks.Count(check => !check.IsGood && !check.IsSkipped);
        var figures = FiguresOf(tested, begun)
            .Add("bytes", proof.Bytes)
            .Add("logs", proof.Logs)
            .Add("checks", proof.Checks.Count)
            .Add("checksBad", bad)
            .Add("checksSkipped", proof.Checks.Count(check => check.IsSkipped))
            .Add("restoreMilliseconds", (long)proof.RestoreTook.TotalMilliseconds)
            .Add("recoveryMilliseconds", (long)proof.RecoveryTook.TotalMilliseconds);
        return proof.IsProven
            ? new WorkerMessage.Result(
                Completed: true,
                $"database {facts.Name} was restored and its server started on it, at {proof.ReachedPoint}; checks: {DatabaseTexts.Summary(proof.Checks)}",
                Figures: figures,
                Proved: tested.LastingId
            )
            : new WorkerMessage.Result(
                Completed: false,
                $"database {facts.Name} failed verification: {proof.Failure?.TrimEnd('.') ?? $"{bad} of {proof.Checks.Count} checks failed; see the job's log"}",
                ErrorClass.Permanent,
                Figures: figures,
                Proved: tested.LastingId
            );
    }

    private static IEnumerable<string> FaultsOf(SnapshotEvidence found)
    {
        // One bad file counts as several errors, so files are the better measure.
        if (found.VerifiedFiles != found.Files)
            yield return $"{found.Files - found.VerifiedFiles} of {Plural.Of(found.Files, "file")} did not restore";
        else if (found.Failures > 0)
            yield return $"the restore had {Plural.Of(found.Failures, "error")}";
        if (found.SourceDiffers > 0)
            yield return Plural.Of(found.SourceDiffers, "file differs", "files differ")
                + " from a source whose metadata is unchanged";
    }

    private ImmutableSortedDictionary<string, long> FiguresOf(Snapshot snapshot, long begun) =>
        ImmutableSortedDictionary<string, long>
            .Empty.Add(ProofJob.SnapshotTimeFigure, snapshot.Time.ToUnixTimeSeconds())
            .Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds);
}
