using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Vaults;

/// <summary>Fetches from a node, page by page, how a vault differs from its catalog (ADR 140).</summary>
internal static class CatalogListing
{
    /// <param name="look">Sends a request to the node.</param>
    public static async IAsyncEnumerable<CatalogDelta> ReadAsync(
        IReadOnlyList<CatalogRange> known,
        Func<LookRequest, Task<byte[]>> look
    )
    {
        CatalogCursor? after = null;
        do
        {
            var output = await look(new(LookKind.Snapshots) { Catalog = new(known, after) });

            // An earlier release ignores the query, and returns an array of all snapshots.
            if (output is not [(byte)'{', ..])
            {
                var all = LookOutput.Read(ListingHelpers.ListSnapshots, output);
                yield return new([], [.. all.Select(line => EntryOf(line, revision: 0))]);
                yield break;
            }

            var page = LookOutput.Read(ListingHelpers.ListCatalogPage, output);
            var entries = page.Decompress().Select(line => EntryOf(line, CatalogFacts.CurrentRevision));
            yield return new(page.Unchanged, [.. entries]) { Damage = page.Damage, FailedTests = page.FailedTests };
            after = page.Next;
        } while (after is not null);
    }

    public static CatalogueEntry EntryOf(SnapshotLine snapshot, int revision) =>
        new()
        {
            Id = snapshot.Id,
            Original = snapshot.Original,
            Taken = snapshot.Time,
            Host = snapshot.Hostname,
            Node = snapshot.Node ?? snapshot.Hostname,
            Paths = [.. snapshot.Paths],
            Tags = [.. snapshot.Tags],
            Status =
                snapshot.DeleteAfter is not null ? "forgotten"
                : snapshot.Held ? "held"
                : snapshot.Incomplete ? "partial"
                : "complete",
            Type = snapshot.Type,
            DeltaBytes = snapshot.DeltaBytes,
            UsedBytes = snapshot.UsedBytes,
            SharedVolumes = snapshot.SharedVolumes is { } attached ? [.. attached] : null,
            Facts = CatalogFacts.Of(snapshot) is { } facts ? facts with { Revision = revision } : null,
        };
}
