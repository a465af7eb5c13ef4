using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Vaults;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Stands for <c>VaultLister</c> and the history database: the last listing of each vault.</summary>
internal sealed class Catalog(World world, PresenceLists presence)
{
    private readonly Dictionary<string, (VaultState State, List<SnapshotSeries> Series)> _listings = [];
    private readonly Dictionary<Snapshot, (SnapshotContent, SeriesSnapshot)> _rows = new(
        ReferenceEqualityComparer.Instance
    );
    private readonly Dictionary<string, SnapshotContent> _contents = [];

    /// <param name="isDue">False to use the last listing, as the service does for up to an hour.</param>
    public (VaultState State, List<SnapshotSeries> Series) Read(VaultSource source, bool isDue)
    {
        var (state, series) = ReadListing(source, isDue);
        return (
            state with
            {
                Expected = source.IsOfPolicy ? presence.Of(world.Locations[source.Location]) : null,
            },
            series
        );
    }

    private (VaultState State, List<SnapshotSeries> Series) ReadListing(VaultSource source, bool isDue)
    {
        var vault = world.Locations[source.Location];
        var unlisted = new VaultState(source.Location, source.RegisteredName) { Aliases = source.Aliases };
        var isKnown = _listings.TryGetValue(source.Location, out var last);
        if (isKnown)
            last.State = last.State with { RegisteredName = source.RegisteredName, Aliases = source.Aliases };
        if (vault.AwayUntil > world.Now)
        {
            _listings.Remove(source.Location);
            return (unlisted with { Problem = "It is unreachable." }, last.Series ?? []);
        }

        if (isKnown && !isDue)
            return last;
        if (isKnown && vault.ListingHangsUntil > world.Now)
            last.State = last.State with { SlowSince = last.State.SlowSince ?? world.Now };
        else if (vault.ListingFailsUntil > world.Now || source.Access[0].PasswordFile != vault.PasswordFile)
            last = (unlisted with { Problem = "The listing failed." }, last.Series ?? []);
        else
            last = List(vault, unlisted with { ListedRuns = source.Runs.ToHashSet() });
        return _listings[source.Location] = last;
    }

    private (VaultState, List<SnapshotSeries>) List(MemoryVault vault, VaultState state)
    {
        presence.Compare(vault);
        vault.UnlistedLosses.Clear();
        Dictionary<SnapshotContent, List<SeriesSnapshot>> series = new(ReferenceEqualityComparer.Instance);
        foreach (var file in vault.Files.Where(file => !file.Backup.IsLog))
        {
            var (content, row) = RowOf(file.Snapshot);
            if (!series.TryGetValue(content, out var rows))
                series[content] = rows = [];
            rows.Add(row);
        }

        return (
            state with
            {
                Listed = world.Now,
                ListedOn = [world.Node],
                Damage = vault.HasDamageRecord ? new(world.Now, 1, "lost packs") : null,
            },
            [.. series.Select(one => new SnapshotSeries(vault.Location, one.Key, one.Value))]
        );
    }

    private (SnapshotContent, SeriesSnapshot) RowOf(Snapshot snapshot)
    {
        if (_rows.TryGetValue(snapshot, out var known))
            return known;
        var entry = CatalogListing.EntryOf(snapshot.ToLine(), CatalogFacts.CurrentRevision);
        var content = new SnapshotContent(entry.Host, entry.Node, entry.Paths, entry.SharedVolumes ?? [], entry.Facts!);
        var key = string.Join(
            '\n',
            [entry.Host, entry.Node, entry.Facts!.ToJson(), .. entry.Paths, .. content.Attached]
        );
        _contents.TryAdd(key, content);
        return _rows[snapshot] = (_contents[key], new(entry.Id, entry.Taken, entry.Status == "forgotten"));
    }
}
