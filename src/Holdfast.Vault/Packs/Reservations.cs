using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Packs;

/// <summary>Blobs on their way into a pack, so that two threads that save the same store it once. Thread safe.</summary>
internal sealed class Reservations(VaultIndex index)
{
    private static readonly TaskCompletionSource<bool> InPack = Completed();

    private readonly Lock _lock = new();

    // The value: who waits for the blob to be in a pack, or null while nobody does.
    private readonly Dictionary<(BlobKind Kind, BlobId Id), TaskCompletionSource<bool>?> _pending = [];

    /// <summary>True: the caller must store it. False: it is there, or another call is at it.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="id">Its id.</param>
    /// <param name="inPack">When false is returned: ends when the blob is in the index or in a pack that a flush writes; with false when the other call gave up.</param>
    public bool TryReserve(BlobKind kind, BlobId id, out Task<bool> inPack)
    {
        lock (_lock)
        {
            inPack = InPack.Task;
            if (!_pending.TryAdd((kind, id), null))
            {
                var waiting = _pending[(kind, id)] ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
                inPack = waiting.Task;
                return false;
            }

            // After the reservation, not before: a blob enters the index before its reservation ends, so it is always in one of the two.
            if (!index.TryFindIntact(kind, id, out _)) return true;
            _pending.Remove((kind, id));
            return false;
        }
    }

    /// <summary>It is in a pack: from now on a flush writes it.</summary>
    public void Append(BlobKind kind, BlobId id)
    {
        TaskCompletionSource<bool>? waiting;
        lock (_lock)
        {
            waiting = _pending[(kind, id)];
            _pending[(kind, id)] = InPack;
        }

        waiting?.SetResult(true);
    }

    /// <summary>They are in the index now.</summary>
    public void Settle(ReadOnlySpan<PackedBlob> blobs)
    {
        lock (_lock)
        {
            foreach (ref readonly var blob in blobs) _pending.Remove((blob.Kind, blob.Id));
        }
    }

    /// <summary>It will not be stored after all by who reserved it: whoever waits for it does it.</summary>
    public void Abandon(BlobKind kind, BlobId id)
    {
        TaskCompletionSource<bool>? waiting;
        lock (_lock) _pending.Remove((kind, id), out waiting);
        waiting?.TrySetResult(false);
    }

    private static TaskCompletionSource<bool> Completed()
    {
        var completed = new TaskCompletionSource<bool>();
        completed.SetResult(true);
        return completed;
    }
}
