using Holdfast.Vault.Blobs;
using Holdfast.Vault.Packs;

namespace Holdfast.Vault.Repository;

public sealed partial class VaultRepository
{
    /// <inheritdoc/>
    public Task LoadBatchAsync(
        IReadOnlyList<BlobId> ids,
        Action<BlobId, ReadOnlyMemory<byte>> receive,
        CancellationToken cancellationToken
    )
    {
        var blobs = new List<PackedBlob>(ids.Count);
        for (var i = 0; i < ids.Count; i++)
        {
            if (Index.TryFind(BlobKind.Data, ids[i], out var blob))
                blobs.Add(blob);
        }

        if (blobs.Count == 1)
            return ReadRunAsync(blobs, receive, cancellationToken);

        blobs.Sort(static (a, b) => a.Pack == b.Pack ? a.Offset.CompareTo(b.Offset) : a.Pack.CompareTo(b.Pack));
        var runs = new List<Task>();
        for (int first = 0, next = 1; first < blobs.Count; next++)
        {
            if (next < blobs.Count && AreAdjacent(blobs[next - 1], blobs[next]))
                continue;
            runs.Add(ReadRunAsync(blobs[first..next], receive, cancellationToken));
            first = next;
        }

        return Task.WhenAll(runs);
    }

    // Gaps are not read along: a sequential reader would fetch them again with its next batch.
    private static bool AreAdjacent(in PackedBlob first, in PackedBlob second) =>
        first.Pack == second.Pack && (long)first.Offset + first.Length == second.Offset;

    private async Task ReadRunAsync(
        List<PackedBlob> run,
        Action<BlobId, ReadOnlyMemory<byte>> receive,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await ReadPackAsync(
                _packs,
                run[0].Pack,
                run,
                (blob, content) =>
                {
                    receive(blob.Id, content);
                    return ValueTask.CompletedTask;
                },
                cancellationToken
            );
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            // The caller loads the rest one by one, which finds other copies and names the blob that is lost.
        }
    }
}
