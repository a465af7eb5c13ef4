using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>Finds the log snapshots that a merge has replaced. The vault's index is loaded.</summary>
public sealed class MergedLogs(VaultRepository vault, Action<string> warn)
{
    private const int ListsAhead = 16;

    /// <summary>As <see cref="DatabaseCatalog.Until"/>, but the snapshot may have been merged.</summary>
    /// <exception cref="HoldfastException"><c>database.not-found</c></exception>
    public async Task<IReadOnlyList<DatabaseSnapshot>> UntilAsync(
        IReadOnlyList<DatabaseSnapshot> chain,
        string? id,
        CancellationToken token
    )
    {
        if (id is null)
            return chain;

        // A part that still exists needs its merged snapshot too, because the parts before it may be gone.
        var existing = chain.Select(entry => entry.Snapshot).Where(snapshot => IsNamed(snapshot.Id)).ToList();
        var candidates = existing switch
        {
            [] => chain.Where(entry => SinceOf(entry) is not null),
            [var one] => chain.Where(entry => SinceOf(entry) <= one.Time && one.Time <= entry.Snapshot.Time),
            _ => [],
        };
        var found = await ListPartsAsync([.. candidates], token)
            .Where(each => existing is [var one] ? each.Part.LastingId == one.LastingId : IsNamed(each.Part.Id))
            .DistinctBy(each => each.Part.LastingId)
            .ToListAsync(token);
        return found is [var (merged, part)] && merged.LogRules is { } rules
            ?
            [
                .. chain.Where(entry => entry.Snapshot.Time <= part.Time && entry != merged),
                rules.Truncate(merged, part),
            ]
            : DatabaseCatalog.Until(chain, id);

        bool IsNamed(string candidate) => candidate.StartsWith(id, StringComparison.Ordinal);
    }

    /// <summary>Finds the snapshots of another vault whose copies this vault has merged.</summary>
    /// <returns>The merged snapshots, by the ID in the other vault.</returns>
    public async Task<Dictionary<string, Snapshot>> FindCopiesAsync(
        IEnumerable<Snapshot> originals,
        CancellationToken token
    )
    {
        Dictionary<string, Snapshot> copies = [];
        var logs = DatabaseCatalog.Of(originals).Where(entry => !entry.IsBase).Select(entry => entry.Snapshot).ToList();
        if (logs.Count == 0)
            return copies;

        var own = await DatabaseCatalog.ListAsync(vault, token);
        var present = own.Select(entry => entry.Snapshot.LastingId).ToHashSet();
        var absent = logs.Where(log => !present.Contains(log.LastingId)).ToLookup(log => log.LastingId);
        SortedSet<DateTimeOffset> times = [.. absent.Select(same => same.First().Time)];

        // A repair may have dropped files, which the originals can bring back.
        var candidates = own.Where(entry => !entry.Snapshot.HasTag(ReservedTags.Repaired))
            .Where(entry => SinceOf(entry) is { } since && times.GetViewBetween(since, entry.Snapshot.Time).Count > 0);
        await foreach (var (merged, part) in ListPartsAsync([.. candidates], token))
        {
            // As for any snapshot, a new tag such as a legal hold makes another copy.
            foreach (var original in absent[part.LastingId])
            {
                if (LogMergePlanner.SharedTagsOf(original).All(merged.Snapshot.HasTag))
                    copies[original.Id] = merged.Snapshot;
            }
        }

        return copies;
    }

    /// <summary>Returns the time of a merged snapshot's first part; null for any other snapshot.</summary>
    public static DateTimeOffset? SinceOf(DatabaseSnapshot entry) =>
        FactTime.TryParse(entry.Facts.Detail(MergedPart.SinceFact), out var since) && since <= entry.Snapshot.Time
            ? since
            : null;

    private IAsyncEnumerable<(DatabaseSnapshot Merged, MergedPart Part)> ListPartsAsync(
        List<DatabaseSnapshot> merged,
        CancellationToken token
    ) => ReadAhead.SelectAsync(merged, ListsAhead, ReadPartsAsync, token).SelectMany(parts => parts);

    private async Task<IEnumerable<(DatabaseSnapshot, MergedPart)>> ReadPartsAsync(
        DatabaseSnapshot merged,
        CancellationToken token
    )
    {
        try
        {
            return (await MergedPart.ListAsync(new(vault), merged, token)).Select(part => (merged, part));
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            warn($"The parts of the merged log snapshot {merged.Snapshot.ShortId} are unknown. {error.Message}");
            return [];
        }
    }
}
