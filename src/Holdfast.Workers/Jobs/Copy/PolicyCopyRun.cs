using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Copies one item of a policy from its first vault to another.</summary>
internal sealed class PolicyCopyRun(CopyJob job, WorkerAssignment assignment, WorkerTalk talk, TimeProvider time)
{
    private readonly WorkerReport _report = new(talk, time);

    /// <exception cref="HoldfastException">Also if a damaged or unreadable snapshot was passed over.</exception>
    public async Task<WorkerMessage.Result> RunAsync(CancellationToken stop)
    {
        var (result, hasCopied) = await CopyAsync(stop);
        if (hasCopied && job.LogJob is not null)
            await LogJobMerge.RunAsync(job.Vault, job.Host!, assignment, talk, time, stop);
        return result;
    }

    private async Task<(WorkerMessage.Result, bool HasCopied)> CopyAsync(CancellationToken stop)
    {
        // The target first: while it is away, the source must not be kept from its prune.
        await using var target = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Shared, talk, time, stop);
        return await target.WhileLockedAsync(async () =>
        {
            var going = target.Working;
            await using var source = await WorkerVault.OpenAsync(
                job.Source,
                assignment,
                VaultUse.Read,
                talk,
                time,
                going
            );
            return await source.WhileLockedAsync(() => CopyAsync(source, target));
        });
    }

    private async Task<(WorkerMessage.Result, bool HasCopied)> CopyAsync(WorkerVault source, WorkerVault target)
    {
        if (job.Source.Location.TrimEnd('/') == job.Vault.Location.TrimEnd('/'))
            _report.Warn("This vault is also the policy's first vault, so it is no second copy. Add another copy.");
        else if (await SnapshotCopy.IsOneVaultAsync(source.Repository, target.Repository, target.Lock, source.Working))
        {
            var alias = SnapshotCopy.OneVault(source.Repository, target.Repository);
            var figures = ImmutableSortedDictionary<string, long>.Empty.Add(VaultJob.AliasFigure, 1);
            var reason = $"{alias.Message} Give the policy another copy. [{alias.Code}]";
            return (new(Completed: false, reason, ErrorClass.Permanent, Figures: figures), false);
        }

        var token = source.Working;
        var (offered, incomplete) = await SnapshotCopy.ListAsync(source.Repository, _report.Warn, token);
        var (present, _) = await SnapshotCopy.ListAsync(target.Repository, _report.Warn, token);
        var withheld = IfOf(target, assignment.Withheld);
        var plan = CopyPlan.Of(job, assignment, offered, present, time.GetUtcNow(), time.LocalTimeZone, withheld);
        foreach (var next in plan.AfterGaps)
            _report.Warn(
                $"Backups before {TimeText.Of(next.Time)} expired in the first vault before they were copied."
            );

        var (copied, damage) = await TransferAsync(plan.Wanted, source, target, token);
        var returned = IfOf(source, assignment.CopyBack) is { } vanished
            ? await CopyBackAsync(plan.ToCopyBack(vanished, offered), source, target, token)
            : 0;
        if ((damage ?? incomplete) is { } error)
            throw error;

        var secured = plan.SecuredUntil(assignment.SourceLogSaved);
        var result = _report.Completed(
            SnapshotCopy.Summarize(copied),
            ("copied", copied.Count),
            ("addedBytes", copied.Sum(outcome => outcome.AddedBytes)),
            (CopyJob.MissedFigure, plan.AfterGaps.Count),
            (CopyJob.CopiedBackFigure, returned),
            (CopyJob.LastLogFigure, plan.LastLog(job, present)),
            (DatabaseJob.SecuredUntilFigure, secured?.ToUnixTimeMilliseconds() ?? 0),
            (DatabaseJob.VaultFigure, job.Vault.Digest())
        );
        return (result, copied.Count > 0);
    }

    // A first vault that is full or read-only must not fail the copy, which is then needed most.
    private async Task<int> CopyBackAsync(
        List<Snapshot> vanished,
        WorkerVault source,
        WorkerVault target,
        CancellationToken token
    )
    {
        if (vanished.Count == 0)
            return 0;
        try
        {
            if (!source.IsLocked)
                throw new HoldfastException(ErrorKind.Forbidden, "vault.read-only", "It cannot be written to.");
            var (returned, _) = await TransferAsync(vanished, from: target, to: source, token);
            if (returned.Count > 0)
                _report.Warn($"Copied {Plural.Of(returned.Count, "missing snapshot")} back to the first vault.");
            return returned.Count;
        }
        catch (HoldfastException error)
        {
            _report.Warn($"The missing snapshots were not copied back to the first vault. {error.Message}");
            return 0;
        }
    }

    private async Task<(IReadOnlyList<CopyOutcome> Copied, HoldfastException? Damage)> TransferAsync(
        List<Snapshot> snapshots,
        WorkerVault from,
        WorkerVault to,
        CancellationToken token
    )
    {
        if (snapshots.Count == 0)
            return ([], null);
        var copy = new SnapshotCopy(from.Repository, to.Repository, to.Lock, _report, time) { WarnsOfChunker = false };
        return await copy.RunAsync(snapshots, one => talk.Log(SnapshotCopy.Describe(one)), token);
    }

    private static PointSelection? IfOf(WorkerVault vault, PointSelection? points) =>
        points?.VaultId == vault.Repository.Config.Id ? points : null;
}
