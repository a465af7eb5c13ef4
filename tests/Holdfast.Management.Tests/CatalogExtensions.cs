using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.Tests;

internal static class CatalogExtensions
{
    /// <summary>Refreshes a catalog from a vault that lists these entries.</summary>
    public static Task ReplaceCatalogueAsync(
        this SnapshotsTable table,
        string vault,
        IReadOnlyList<CatalogueEntry> entries,
        DateTimeOffset listed,
        CancellationToken cancellationToken
    ) => table.RefreshAsync(vault, () => Task.FromResult(entries), listed, cancellationToken);

    /// <summary>Refreshes a catalog from a listing of one page.</summary>
    public static Task RefreshAsync(
        this SnapshotsTable table,
        string vault,
        Func<Task<IReadOnlyList<CatalogueEntry>>> list,
        DateTimeOffset listed,
        CancellationToken cancellationToken
    )
    {
        return table.RefreshAsync(vault, _ => ListAsync(), listed, cancellationToken);

        async IAsyncEnumerable<CatalogDelta> ListAsync()
        {
            yield return new([], await list());
        }
    }
}
