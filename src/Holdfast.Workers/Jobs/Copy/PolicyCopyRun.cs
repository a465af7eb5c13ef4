using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Copies one item of a policy from its first vault to another.</summary>
internal sealed class PolicyCopyRun(CopyJob job, WorkerAssignment assignment, WorkerTalk talk, TimeProvider time)
{
    private readonly WorkerReport _report = new(talk, time);

    /// <exception cref="HoldfastException">Also if a damaged snapshot was passed over.</exception>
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
        var token = source.Working;
        var (offered, _) = await SnapshotCopy.ListAsync(source.Repository, _report.Warn, token);
        var (present, _) = await SnapshotCopy.ListAsync(target.Repository, _report.Warn, token);
        var plan = CopyPlan.Of(job, assignment, offered, present, time.GetUtcNow(), time.LocalTimeZone);
        foreach (var next in plan.AfterGaps)
            _report.Warn($"Backups before {TimeOf(next)} expired in the first vault before they were copied.");

        IReadOnlyList<Vault.Copying.CopyOutcome> copied = [];
        if (plan.Wanted.Count > 0)
        {
            var copy = new SnapshotCopy(source.Repository, target.Repository, target.Lock, _report, time)
            {
                WarnsOfChunker = false,
            };
            (copied, var damage) = await copy.RunAsync(plan.Wanted, one => talk.Log(SnapshotCopy.Describe(one)), token);
            if (damage is not null)
                throw damage;
        }

        var secured = plan.SecuredUntil(assignment.SourceLogSaved);
        var result = _report.Completed(
            SnapshotCopy.Summarize(copied),
            ("copied", copied.Count),
            ("addedBytes", copied.Sum(outcome => outcome.AddedBytes)),
            (CopyJob.MissedFigure, plan.AfterGaps.Count),
            (DatabaseJob.SecuredUntilFigure, secured?.ToUnixTimeMilliseconds() ?? 0),
            (DatabaseJob.VaultFigure, job.Vault.Digest())
        );
        return (result, copied.Count > 0);
    }

    private static string TimeOf(Snapshot snapshot) =>
        FormattableString.Invariant($"{snapshot.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z");
}
