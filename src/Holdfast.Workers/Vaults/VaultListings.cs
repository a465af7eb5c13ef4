using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Databases;

namespace Holdfast.Workers.Vaults;

/// <summary>Handles the <see cref="ListingHelpers"/> for vaults.</summary>
internal static class VaultListings
{
    // The catalog of an earlier release asks for all snapshots at once. More lines omit details, so that they fit.
    private const int MaxFullLines = 25_000;

    public static HelperHandler[] Handlers() =>
        [
            ListingHelpers.ProbeVault.HandledBy(ProbeVaultAsync),
            ListingHelpers.MeasureVault.HandledBy(MeasureVaultAsync),
            ListingHelpers.ListSnapshots.HandledBy(ListSnapshotsAsync),
            ListingHelpers.ListCatalogPage.HandledBy(ListCatalogPageAsync),
            ListingHelpers.ListDatabases.HandledBy(ListDatabasesAsync),
            ListingHelpers.ListKeys.HandledBy(ListKeysAsync),
            ListingHelpers.ListFiles.HandledBy(ListFilesAsync),
            ListingHelpers.FindFiles.HandledBy(FindFilesAsync),
            ListingHelpers.SearchFiles.HandledBy(SearchFilesAsync),
            ListingHelpers.CompareSnapshots.HandledBy(CompareSnapshotsAsync),
            ListingHelpers.CountSnapshots.HandledBy(CountSnapshotsAsync),
        ];

    public static async Task<Done> ProbeAsync(IVaultBackend backend, CancellationToken stop) =>
        await backend.LengthAsync(VaultFile.Config, stop) is null
            ? throw VaultErrors.NotOne(backend)
            : new($"The vault {backend.Location} is reachable.");

    public static async Task<VaultKeyLine[]> KeysAsync(VaultRepository vault, CancellationToken stop) =>
        [
            .. from key in await vault.Keys.ListAsync(stop)
            select new VaultKeyLine(key.Name, key.User, key.Host, key.Created, key.IsCurrent),
        ];

    private static async Task<Done> ProbeVaultAsync(VaultTarget request, HelperContext context, CancellationToken stop)
    {
        await using var backend = ConnectUncached(request, context);
        return await ProbeAsync(backend, stop);
    }

    private static async Task<VaultUsage> MeasureVaultAsync(
        VaultTarget request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var backend = ConnectUncached(request, context);

        // An empty mount point must not pass for an empty vault.
        var size = await backend.LengthAsync(VaultFile.Config, stop) ?? throw VaultErrors.NotOne(backend);
        foreach (var kind in Enum.GetValues<VaultFileKind>().Except([VaultFileKind.Config, VaultFileKind.Lock]))
        {
            await foreach (var file in backend.ListAsync(kind, stop))
                size += file.Length;
        }

        var space = await backend.SpaceAsync(stop);
        return new(size, space?.FreeBytes, space?.TotalBytes);
    }

    private static IVaultBackend ConnectUncached(VaultTarget vault, HelperContext context) =>
        new HelperVaults(context)
        {
            UsesCaches = false,
            Retry = new() { GiveUpAfter = TimeSpan.FromSeconds(5) },
        }.Connect(vault.Location);

    private static async Task<SnapshotLine[]> ListSnapshotsAsync(
        SnapshotsRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        if (await SnapshotFiles.TryLoadAsync(vault.Repository, request.Snapshot, stop) is { } exact)
            return [await DescribeAsync(exact)];
        var omit = VaultWarnings.LeftOut(text => context.Warn(HelperWarningKind.ItemOmitted, text));
        var all = await SnapshotFiles.ListAsync(vault.Repository, omit, stop);
        var filter = await SnapshotSelection.ForHelperAsync(request.Snapshot, context.Time, stop) with { Trash = true };
        var chosen = SnapshotSelection.Choose(all, request.Snapshot is { } name ? [name] : [], filter);
        if (request.FindImage && chosen is [var only])
            return [await DescribeAsync(only)];
        SnapshotLine[] lines = [.. chosen.OrderBy(snapshot => snapshot.Time).Select(VaultLines.ToLine)];
        return lines.Length <= MaxFullLines
            ? lines
            : [.. lines.Select(line => line with { Summary = null, Parent = null })];

        async Task<SnapshotLine> DescribeAsync(Snapshot snapshot) =>
            snapshot.ToLine() with
            {
                IsImage = request.FindImage
                    ? ImageSnapshot.MayBeOne(snapshot)
                        && await ImageSnapshot.FindAsync(await vault.LockedAsync(stop), snapshot, stop) is not null
                    : null,
            };
    }

    private static async Task<CatalogPage> ListCatalogPageAsync(
        CatalogRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var omit = VaultWarnings.LeftOut(text => context.Warn(HelperWarningKind.ItemOmitted, text));
        return await ReadCatalogPageAsync(vault.Repository, request.Query, omit, context.Time, stop);
    }

    public static async Task<CatalogPage> ReadCatalogPageAsync(
        VaultRepository vault,
        CatalogQuery query,
        Action<VaultFile, HoldfastException> omit,
        TimeProvider time,
        CancellationToken stop
    )
    {
        var page = CatalogPager.PageOf(await SnapshotFiles.ListVerifiedAsync(vault, omit, stop), query);
        if (query.After is not null)
            return page;
        var (_, damage) = await DamageRecords.LoadAsync(vault, stop);
        var found = damage.Found ?? time.GetUtcNow();
        return page with
        {
            Damage = damage.Errors > 0 ? new(found, damage.Errors, damage.Summary ?? "") : null,
            FailedTests = damage.FailedTests.IsEmpty ? null : damage.FailedTests,
        };
    }

    private static async Task<DatabaseBackupInfo[]> ListDatabasesAsync(
        DatabasesRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var all = DatabaseTexts.List(DatabaseCatalog.Of(await vault.SnapshotsAsync(stop)));
        if (!request.NewestWalOnly)
            return all;

        // An empty WAL snapshot only reserves a timeline.
        var wal = all.Where(one => one is { Type: "log", Bytes: > 0 }).GroupBy(one => (one.Database, one.Id));
        return [.. all.Where(one => one.Type != "log"), .. wal.Select(chain => chain.Last())];
    }

    private static async Task<VaultKeyLine[]> ListKeysAsync(
        VaultTarget request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request, stop);
        return await KeysAsync(vault.Repository, stop);
    }

    private static async Task<NodeLine[]> ListFilesAsync(
        FilesRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var browser = new SnapshotBrowser(await vault.LockedAsync(stop), context.Warn, context.Time);
        var choice = SnapshotChoice.Parse(request.Snapshot);
        var filter = await SnapshotSelection.ForHelperAsync(request.Snapshot, context.Time, stop);
        var lines = new ResultList<NodeLine>(line => line.Path);
        await foreach (
            var found in browser.ListAsync(
                choice,
                filter,
                request.Path,
                false,
                InsideImage.If(request.Inside, request.InsideOptions),
                stop
            )
        )
            lines.Add(found.ToLine());
        return lines.ToArray();
    }

    private static async Task<NodeLine[]> FindFilesAsync(
        FindFilesRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var browser = new SnapshotBrowser(await vault.LockedAsync(stop), context.Warn, context.Time);
        var lines = new ResultList<NodeLine>(line => line.Path);
        foreach (var snapshot in (await vault.SnapshotsAsync(stop)).Where(SnapshotSelection.Any(context.Time).Matches))
        {
            await foreach (var found in browser.FindAsync(snapshot, [request.Pattern], ignoreCase: false, stop))
                lines.Add(found.ToLine(snapshot));
        }

        return lines.ToArray();
    }

    private static async Task<FileSearchPage> SearchFilesAsync(
        FileSearchRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var search = new FileSearch(await vault.LockedAsync(stop), request.Text, context.Time);
        var damaged = 0;
        var all = await SnapshotFiles.ListAsync(vault.Repository, (_, _) => Interlocked.Increment(ref damaged), stop);
        var page = await search.RunAsync(all, request.Until, stop);
        return page with { Unreadable = page.Unreadable + damaged };
    }

    private static async Task<DifferenceLine[]> CompareSnapshotsAsync(
        CompareRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var browser = new SnapshotBrowser(await vault.LockedAsync(stop), context.Warn, context.Time);
        var lines = new ResultList<DifferenceLine>(line => line.Path);
        var filter = await SnapshotSelection.ForHelperAsync(request.After, context.Time, stop);
        await foreach (var difference in browser.CompareAsync(request.Before, request.After, false, filter, stop))
            lines.Add(difference.ToLine());
        return lines.ToArray();
    }

    private static async Task<StatisticsLine> CountSnapshotsAsync(
        VaultTarget request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request, stop);
        var repository = await vault.LockedAsync(stop);
        var snapshots = SnapshotSelection.Choose(
            await vault.SnapshotsAsync(stop),
            [],
            SnapshotSelection.Any(context.Time)
        );
        var sum = await VaultStatistics.CountAsync(repository, snapshots, stop);
        return new(
            sum.Snapshots,
            sum.RestoreFiles,
            sum.RestoreBytes,
            sum.Blobs,
            sum.RawBytes,
            sum.UncompressedBytes,
            sum.CompressionSaving
        );
    }
}
