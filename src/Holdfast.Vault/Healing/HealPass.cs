using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Healing;

/// <summary>Stores again what one check found lacking. It needs the index as that check left it.</summary>
internal sealed class HealPass(
    VaultRepository vault,
    CheckReport check,
    VaultLock held,
    Action<string> warn,
    TimeProvider time
)
{
    private readonly NeededBlobs _needed = new(vault, check.Needed);
    private readonly UnindexedPacks _unindexed = new(vault, held, warn, time);
    private readonly BlobRescue _salvage = new(vault, vault);

    /// <summary>Gets the snapshot files that are still to be replaced.</summary>
    public required HashSet<string> DamagedSnapshots { get; init; }

    public List<string> Actions { get; } = [];

    public BlobTotal Stored { get; private set; }

    public async Task RunAsync(IEnumerable<HealSource> sources, CancellationToken token)
    {
        await FillAsync(fetch: null, token);
        foreach (var source in sources.TakeWhile(_ => _needed.Blobs.Count + DamagedSnapshots.Count > 0))
        {
            try
            {
                await source.UseAsync((other, stop) => CopyAsync(source.Name, other, stop), token);
            }
            catch (HoldfastException error)
            {
                await held.EnsureHeldAsync(token);
                await vault.FlushAsync(token); // Throws the error again if it was this vault's.
                warn($"Healing from {source.Name} failed: {error.Message}");
            }
        }

        if (_unindexed.Indexed > 0)
            Actions.Add($"Indexed {Plural.Of(_unindexed.Indexed, "pack")} again.");
        Note(_salvage.Total, "Salvaged", "damaged packs");
    }

    private async Task CopyAsync(string name, VaultRepository source, CancellationToken token)
    {
        var replacements = await FindReplacementsAsync(source, token);
        await source.LoadIndexAsync((_, error) => warn(error.Message), token);
        _needed.Blobs.UnionWith(replacements.Values.Select(snapshot => new BlobHandle(BlobKind.Tree, snapshot.Tree)));
        var (byId, byPath) = (new BlobRescue(source, vault), new PathRescue(source, vault));
        await FillAsync(
            async blobs => await byId.CopyAsync(blobs, token) || await byPath.CopyAsync(blobs, token),
            token
        );
        Note(byId.Total + byPath.Total, "Copied", name);
        if (replacements.Count == 0)
            return;

        var present = (await SnapshotFiles.ListAsync(vault, (_, _) => { }, token)).ToList();
        foreach (var (file, snapshot) in replacements)
        {
            await held.EnsureHeldAsync(token);
            if (present.Find(one => CopiedSnapshot.IsCopy(snapshot, one)) is not { } saved)
                present.Add(saved = await CopiedSnapshot.SaveAsync(vault, snapshot, token));
            Actions.Add($"Replaced the damaged snapshot {file[..8]} with {saved.ShortId}, its copy from {name}.");
        }

        await DamageRecords.AddAsync(vault, new() { ReplacedSnapshots = [.. replacements.Keys] }, token);
        DamagedSnapshots.ExceptWith(replacements.Keys);
    }

    // A damaged file says nothing about its snapshot, so only its name can prove which one it was.
    private async Task<Dictionary<string, Snapshot>> FindReplacementsAsync(
        VaultRepository source,
        CancellationToken token
    )
    {
        Dictionary<string, Snapshot> found = [];
        var all = DamagedSnapshots.Count == 0 ? [] : await SnapshotFiles.ListAsync(source, (_, _) => { }, token);
        foreach (var snapshot in all.Where(one => one.DeleteAfter() is null && !one.HasTag(ReservedTags.Repaired)))
        {
            var copies = CopiedSnapshot.FilesOf(vault, snapshot).Select(copy => copy.File.Name);
            foreach (var name in copies.Concat([snapshot.Id, snapshot.LastingId]).Where(DamagedSnapshots.Contains))
            {
                if (snapshot.IsHeld() || !found.ContainsKey(name))
                    found[name] = snapshot;
            }
        }

        return found;
    }

    // The vault's own files come first, because another vault's may cost time and money.
    private async Task FillAsync(Func<HashSet<BlobHandle>, Task<bool>>? fetch, CancellationToken token)
    {
        while (true)
        {
            await _needed.UpdateAsync(token);
            if (_needed.Blobs.Count == 0)
                return;
            var hasFound =
                await _unindexed.IndexAsync(_needed.Blobs, token)
                || await _salvage.CopyAsync(_needed.Blobs, token)
                || (fetch is not null && await fetch(_needed.Blobs));
            if (!hasFound)
                return;
        }
    }

    private void Note(BlobTotal total, string verb, string source)
    {
        Stored += total;
        if (total.Blobs > 0)
            Actions.Add($"{verb} {Plural.Of(total.Blobs, "blob")} from {source}.");
    }
}
