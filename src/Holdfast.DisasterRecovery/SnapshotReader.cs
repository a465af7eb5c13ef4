using Holdfast.Protection.Restores;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Walking;

namespace Holdfast.DisasterRecovery;

/// <summary>Fetches, authenticates and discards the data of snapshots. It holds about 150 bytes for each blob.</summary>
internal sealed class SnapshotReader(VaultRepository vault)
{
    public const string DamagedCode = "recover.snapshot-damaged";

    private const int PacksAtOnce = 4;

    private long _bytesRead;

    public long BytesRead => Interlocked.Read(ref _bytesRead);

    /// <param name="path">A directory, a file or an image in the snapshot.</param>
    /// <exception cref="HoldfastException">Code <see cref="DamagedCode"/>, or the vault's error if it is unavailable.</exception>
    public async Task ReadAsync(Snapshot snapshot, string path, CancellationToken cancellationToken)
    {
        try
        {
            List<PackedBlob> blobs = [];
            foreach (var blob in await FindBlobsAsync(snapshot, path, cancellationToken))
            {
                if (!vault.Index.TryFind(blob.Kind, blob.Id, out var packed))
                    throw new HoldfastException(ErrorKind.NotFound, "blob.missing", $"The index lacks blob {blob.Id}.");
                if (blob.Kind == BlobKind.Data)
                    blobs.Add(packed);
            }

            await Parallel.ForEachAsync(
                blobs.GroupBy(blob => blob.Pack),
                new ParallelOptions { MaxDegreeOfParallelism = PacksAtOnce, CancellationToken = cancellationToken },
                (pack, stop) => new(vault.ReadPackAsync(pack.Key, [.. pack], Count, stop))
            );
        }
        catch (HoldfastException error) when (error.Kind is ErrorKind.Conflict or ErrorKind.NotFound)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                DamagedCode,
                $"Snapshot {snapshot.ShortId} cannot be read. {error.Message}",
                "Choose another snapshot or a copy of the vault, and run 'holdfast vault check --read-data'.",
                error
            );
        }
    }

    private async Task<IEnumerable<(BlobKind Kind, BlobId Id)>> FindBlobsAsync(
        Snapshot snapshot,
        string path,
        CancellationToken cancellationToken
    )
    {
        if (await VmSnapshot.FindFileAsync(vault, snapshot, path, cancellationToken) is { } file)
            return (file.Content ?? []).Distinct().Select(id => (BlobKind.Data, id));
        var root = await TreeRestore.FindAsync(vault, snapshot.Tree, path, cancellationToken);
        return (await TreeWalker.FindUsedAsync(vault, [root], cancellationToken)).Select(blob => (blob.Kind, blob.Id));
    }

    private ValueTask Count(PackedBlob blob, ReadOnlyMemory<byte> content)
    {
        Interlocked.Add(ref _bytesRead, content.Length);
        return ValueTask.CompletedTask;
    }
}
