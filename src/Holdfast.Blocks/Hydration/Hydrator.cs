using System.Runtime.InteropServices;
using Holdfast.Blocks.State;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Places = System.Collections.Generic.Dictionary<
    Holdfast.Vault.Blobs.BlobId,
    System.Collections.Generic.List<(Holdfast.Blocks.Hydration.PendingFile File, int Chunk)>
>;

namespace Holdfast.Blocks.Hydration;

/// <summary>Fetches the missing chunks in the background, pack by pack.</summary>
/// <param name="paceAsync">Called with the size of each blob; hydration continues when it returns.</param>
internal sealed class Hydrator(
    PendingFiles files,
    PinnedBlobSource source,
    ProblemLog problems,
    Func<int, CancellationToken, ValueTask> paceAsync
)
{
    /// <summary>The number of chunks that are planned at once, which bounds the memory.</summary>
    private const int BatchChunks = 200_000;

    /// <summary>Tries every missing chunk once. Damaged blobs are reported and skipped; other errors end it.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = Math.Min(Environment.ProcessorCount * (source.Vault.Backend.IsNear ? 1 : 2), 8),
            CancellationToken = cancellationToken,
        };
        var missing = files.Files.SelectMany(file =>
            Enumerable.Range(0, file.Entry.Blobs.Length).Where(file.IsMissing).Select(chunk => (file, chunk))
        );
        foreach (var batch in missing.Chunk(BatchChunks))
            await Parallel.ForEachAsync(GroupByPack(batch), parallel, HydrateAsync);
    }

    private Dictionary<BlobId, Places>.ValueCollection GroupByPack((PendingFile File, int Chunk)[] chunks)
    {
        Dictionary<BlobId, Places> packs = [];
        foreach (var place in chunks)
        {
            var id = place.File.Entry.Blobs[place.Chunk];
            var pack = Find(id)?.Pack ?? default;
            var places = CollectionsMarshal.GetValueRefOrAddDefault(packs, pack, out _) ??= [];
            (CollectionsMarshal.GetValueRefOrAddDefault(places, id, out _) ??= []).Add(place);
        }

        return packs.Values;
    }

    private PackedBlob? Find(BlobId id) => source.Vault.Index.TryFind(BlobKind.Data, id, out var blob) ? blob : null;

    private async ValueTask HydrateAsync(Places places, CancellationToken cancellationToken)
    {
        try
        {
            await source.ReadAsync(() => ReadPacksAsync(places, cancellationToken), cancellationToken);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            // A damaged blob must not take its neighbours with it; they are read one by one below.
        }

        foreach (var id in Needed(places))
        {
            try
            {
                var content = await source.LoadAsync(BlobKind.Data, id, cancellationToken);
                await FillAsync(places[id], content, cancellationToken);
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                problems.Report(HydrationErrors.Unavailable(places[id][0].File.Entry.Path, error));
            }
        }
    }

    // The blobs are looked up again, because a prune may have moved them since the plan was made.
    private async Task ReadPacksAsync(Places places, CancellationToken cancellationToken)
    {
        foreach (var pack in Needed(places).Select(Find).OfType<PackedBlob>().GroupBy(blob => blob.Pack))
        {
            await source.Vault.ReadPackAsync(
                pack.Key,
                [.. pack],
                (blob, content) => FillAsync(places[blob.Id], content, cancellationToken),
                cancellationToken
            );
        }
    }

    private static IEnumerable<BlobId> Needed(Places places) =>
        places.Where(blob => blob.Value.Exists(place => place.File.IsMissing(place.Chunk))).Select(blob => blob.Key);

    private ValueTask FillAsync(
        List<(PendingFile File, int Chunk)> places,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken
    )
    {
        // Zeros stay holes, so they are scanned once and not for each place.
        var data = content.Span.ContainsAnyExcept((byte)0) ? content.Span : [];
        foreach (var (file, chunk) in places)
        {
            cancellationToken.ThrowIfCancellationRequested();
            file.Fill(chunk, data);
            files.LimitUnsaved();
        }

        return paceAsync(content.Length, cancellationToken);
    }
}
