using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Appending;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Merges a database's older log snapshots after a run has stored its log and released its lock (ADR 138). It never
/// fails that run, and a later merge or prune continues where it stopped.
/// </summary>
internal static class LogJobMerge
{
    // Fewer are not worth an exclusive lock.
    private const int MinimumParts = 100;

    // More than the 360 that the shortest schedule of a policy adds in an hour, so that a backlog shrinks.
    private const int EnoughParts = 500;

    // The job's next run waits for this one.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    public static async Task RunAsync(
        JobVault vault,
        string database,
        WorkerAssignment assignment,
        WorkerTalk talk,
        TimeProvider time,
        CancellationToken stop
    )
    {
        using var timeout = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var token = either.Token;
        try
        {
            await using var opened = await WorkerVault.OpenAsync(vault, assignment, VaultUse.None, talk, time, token);
            var merge = new LogMerge(opened.Repository, Warn, time)
            {
                Database = database,
                MinimumParts = MinimumParts,
                EnoughParts = EnoughParts,
            };
            if ((await merge.RunAsync(token)).Removed is not (> 0 and var parts))
                return;
            talk.Log(VaultPrune.DescribeMerge(parts));

            // The merge has shown that the vault allows deletions.
            if (await new IndexCompactor(opened.Repository, time).RunAsync(token) is > 0 and var files)
                talk.Log($"Combined {Plural.Of(files, "small index file")}.");
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            talk.Log("The merge of older log snapshots did not finish. A later run or a prune continues it.");
        }
        catch (Exception error) when (error is HoldfastException or IOException)
        {
            Warn($"The log is stored, but older log snapshots were not merged: {error.Message}");
        }

        void Warn(string warning) => talk.Log($"warning: {warning}");
    }
}
