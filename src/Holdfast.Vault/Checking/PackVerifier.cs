using System.Security.Cryptography;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Packs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Checking;

/// <summary>Reads one pack whole and compares everything in it: its name, its header with the index, each blob with its id.</summary>
internal static class PackVerifier
{
    private const int NearPieceBytes = 1024 * 1024;

    // What a connection commonly has in flight, so that a piece takes one round trip.
    private const int FarPieceBytes = 4 * 1024 * 1024;

    // More pieces at once would need more memory, and would all finish together and leave the processors idle.
    private static readonly SemaphoreSlim Processors = new(Environment.ProcessorCount);

    /// <summary>What is wrong with it.</summary>
    /// <param name="vault">The vault.</param>
    /// <param name="pack">The pack.</param>
    /// <param name="length">Its length in bytes.</param>
    /// <param name="listed">What the index lists of it, each blob once.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static Task<IReadOnlyList<VaultProblem>> VerifyAsync(
        VaultRepository vault, BlobId pack, long length, IReadOnlyList<PackedBlob> listed,
        CancellationToken cancellationToken) => VerifyAsync(vault, pack, length, listed, [], cancellationToken);

    /// <param name="lost">Receives the entries that are proven to be damaged.</param>
    public static async Task<IReadOnlyList<VaultProblem>> VerifyAsync(
        VaultRepository vault, BlobId pack, long length, IReadOnlyList<PackedBlob> listed, List<PackedBlob> lost,
        CancellationToken cancellationToken)
    {
        if (length > Array.MaxLength) return [Problems.PackDamaged(pack, $"a pack of {length} bytes exceeds the maximum pack size")];
        var blobs = InPackOrder(listed);
        foreach (var blob in blobs)
        {
            if (vault.ReadLimits?.RefusalOf(blob) is { } refusal) return [Problems.BlobDamaged(blob, refusal)];
        }

        List<VaultProblem> damaged = [];
        IReadOnlyList<VaultProblem> ofHeader = [];
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var most = vault.Backend.IsNear ? NearPieceBytes : FarPieceBytes;

        // Beside the pieces, so that its round trips add no time.
        var header = most < length ? vault.ReadPackHeaderAsync(pack, length, cancellationToken) : null;
        try
        {
            var next = 0;
            for (int at = 0, end; at < length; at = end)
            {
                end = EndOfPiece(blobs.AsSpan(next), at, most, (int)length);
                var buffer = BlobMemory.Rent(end - at);
                try
                {
                    var piece = buffer.AsMemory(0, end - at);
                    await vault.Backend.ReadAsync(new(VaultFileKind.Pack, pack.ToString()), at, piece, cancellationToken);
                    await Processors.WaitAsync(cancellationToken);
                    try
                    {
                        hash.AppendData(piece.Span);
                        if (piece.Length == length) ofHeader = await CompareHeaderAsync(pack, blobs, vault.ReadPackHeaderAsync(pack, piece, cancellationToken));
                        for (; next < blobs.Length && blobs[next].Offset < end; next++)
                        {
                            cancellationToken.ThrowIfCancellationRequested();
                            if (WrongWith(vault, blobs[next], piece, at) is not { } wrong) continue;
                            lost.Add(blobs[next]);
                            damaged.Add(Problems.BlobDamaged(blobs[next], wrong));
                        }
                    }
                    finally
                    {
                        Processors.Release();
                    }
                }
                finally
                {
                    BlobMemory.Return(buffer);
                }
            }

            lost.AddRange(blobs.AsSpan(next));
            foreach (var blob in blobs.AsSpan(next)) damaged.Add(Problems.BlobDamaged(blob, "it extends past the end of the pack"));
            if (header is not null) ofHeader = await CompareHeaderAsync(pack, blobs, header);
        }
        catch (HoldfastException error) when (error.InnerException is FileFaultException)
        {
            lost.Clear();
            lost.AddRange(await FindLostAsync(vault, blobs, cancellationToken));
            return [Problems.PackDamaged(pack, error.Message)];
        }
        catch (HoldfastException error) when (!BackendErrors.AffectsWholeVault(error))
        {
            return [Problems.PackUnreadable(pack, error)];
        }
        finally
        {
            await (header ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return new BlobId(hash.GetHashAndReset()) == pack ? [.. ofHeader, .. damaged] : [Problems.PackDamaged(pack, "its SHA-256 checksum does not match its name"), .. ofHeader, .. damaged];
    }

    // A bad sector costs only the blobs on it.
    private static async Task<List<PackedBlob>> FindLostAsync(
        VaultRepository vault, PackedBlob[] blobs, CancellationToken cancellationToken)
    {
        List<PackedBlob> lost = [];
        foreach (var blob in blobs)
        {
            try
            {
                await vault.VerifyBlobsAsync(blob.Pack, [blob], cancellationToken);
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                lost.Add(blob);
            }
        }

        return lost;
    }

    private static PackedBlob[] InPackOrder(IReadOnlyList<PackedBlob> blobs)
    {
        for (var at = 1; at < blobs.Count; at++)
        {
            if (blobs[at - 1].Offset > blobs[at].Offset) return [.. blobs.OrderBy(blob => blob.Offset)];
        }

        return blobs as PackedBlob[] ?? [.. blobs];
    }

    /// <summary>Where a piece ends that begins at a place: not within a blob.</summary>
    private static int EndOfPiece(ReadOnlySpan<PackedBlob> blobs, int at, int most, int length)
    {
        var end = (int)Math.Min(length, (long)at + most);
        foreach (var blob in blobs)
        {
            if (blob.Offset >= end) break;
            if (EndOf(blob) > end) return blob.Offset > at ? (int)blob.Offset : (int)Math.Min(length, EndOf(blob));
        }

        return end;
    }

    private static async Task<IReadOnlyList<VaultProblem>> CompareHeaderAsync(BlobId pack, PackedBlob[] listed, Task<IReadOnlyList<PackedBlob>> reading)
    {
        try
        {
            var header = await reading;
            return header.SequenceEqual(listed) || header.ToHashSet().SetEquals(listed) ? [] : [Problems.PackDamaged(pack, "its header and the index list different blobs")];
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Conflict)
        {
            return [Problems.PackDamaged(pack, error.Message)];
        }
    }

    private static string? WrongWith(VaultRepository vault, PackedBlob blob, Memory<byte> piece, int at)
    {
        if (EndOf(blob) > at + piece.Length) return "it extends past the end of the pack";
        if (blob.Offset < at) return "it overlaps another blob";

        var box = piece.Slice((int)blob.Offset - at, (int)blob.Length);
        var content = BlobCodec.RoomFor(blob, box, out var lent);
        try
        {
            return vault.TryOpen(blob, box.Span, content.Span);
        }
        finally
        {
            if (lent is not null) BlobMemory.Return(lent);
        }
    }

    private static long EndOf(in PackedBlob blob) => (long)blob.Offset + blob.Length;
}
