using System.Collections.Concurrent;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Blocks.State;

/// <summary>
/// Reads pinned snapshots without a lock. A prune may move their blobs to other packs at any time, so a failed read
/// is repeated with the current index. Failures that remain are reported as problems.
/// </summary>
public sealed class PinnedBlobSource(VaultRepository vault, ProblemLog problems) : IBlobSource
{
    private const string UnavailableCode = "recovery.vault-unavailable";
    private const string DamagedCode = "recovery.data-damaged";
    private const int MaxFailedBlobs = 4096;

    /// <summary>The pauses between retries double, so one this long follows some seconds of failures.</summary>
    private static readonly TimeSpan OutagePause = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<(BlobKind Kind, BlobId Id), bool> _failed = new();
    private int _runningReads;

    public VaultRepository Vault => vault;

    public bool TryGetLength(BlobKind kind, BlobId id, out int length) => vault.TryGetLength(kind, id, out length);

    public async Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken)
    {
        byte[] content = [];
        try
        {
            await ReadAsync(
                async () => content = await vault.LoadAsync(kind, id, cancellationToken),
                cancellationToken
            );
            return content;
        }
        catch (HoldfastException)
        {
            if (_failed.Count < MaxFailedBlobs)
                _failed.TryAdd((kind, id), true);
            throw;
        }
    }

    /// <summary>Call it before each retry of the vault's back end. The read that waits ends the problem.</summary>
    public void ReportWaiting(HoldfastException error, TimeSpan pause)
    {
        if (pause < OutagePause || Volatile.Read(ref _runningReads) == 0)
            return;
        var message = $"Reads are waiting for the vault. {error.Message}";
        problems.Report(new HoldfastException(error.Kind, UnavailableCode, message, error.Hint));
    }

    /// <summary>Reads the blobs that failed again, until one still fails. If none does, the problems end.</summary>
    public async Task RetryFailedAsync(CancellationToken cancellationToken)
    {
        if (_failed.IsEmpty || !problems.Current.Any(problem => problem.Code is DamagedCode or UnavailableCode))
            return;
        try
        {
            foreach (var blob in _failed.Keys)
            {
                await LoadAsync(blob.Kind, blob.Id, cancellationToken);
                _failed.TryRemove(blob, out _);
            }

            if (_failed.IsEmpty)
                problems.Resolve(DamagedCode);
        }
        catch (HoldfastException error)
        {
            if (VaultErrors.IsLoss(error))
                problems.Resolve(UnavailableCode); // The vault has answered.
        }
    }

    /// <summary>Runs any read that looks its blobs up in the index, such as one of a whole pack.</summary>
    public async Task ReadAsync(Func<Task> read, CancellationToken cancellationToken)
    {
        try
        {
            await CountAsync(RepeatAfterPruneAsync(read, cancellationToken));
            problems.Resolve(UnavailableCode);
        }
        catch (HoldfastException error)
        {
            var code = VaultErrors.IsLoss(error) ? DamagedCode : UnavailableCode;
            problems.Report(new HoldfastException(error.Kind, code, error.Message, error.Hint));
            throw;
        }
    }

    public async Task LoadBatchAsync(
        IReadOnlyList<BlobId> ids,
        Action<BlobId, ReadOnlyMemory<byte>> receive,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await ReadAsync(() => vault.LoadBatchAsync(ids, receive, cancellationToken), cancellationToken);
        }
        catch (HoldfastException)
        {
            foreach (var id in ids.Take(MaxFailedBlobs - _failed.Count))
                _failed.TryAdd((BlobKind.Data, id), true);
            throw;
        }
    }

    private async Task CountAsync(Task read)
    {
        Interlocked.Increment(ref _runningReads);
        try
        {
            await read;
        }
        finally
        {
            Interlocked.Decrement(ref _runningReads);
        }
    }

    private async Task RepeatAfterPruneAsync(Func<Task> read, CancellationToken cancellationToken)
    {
        while (true)
        {
            var generation = vault.IndexGeneration;
            try
            {
                await read();
                return;
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                await vault.RefreshIndexAsync(cancellationToken);
                if (vault.IndexGeneration == generation)
                    throw;
            }
        }
    }
}
