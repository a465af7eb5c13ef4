using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.History;
using Holdfast.Management.Repository.Queries;

namespace Holdfast.Management.Api;

/// <summary>
/// Searches only the text that a reader may see. Older versions stored secrets in the history, and a match in one would
/// let a viewer guess it letter by letter.
/// </summary>
internal static class MaskedSearch
{
    public static async Task<Page<TRow>> ListAsync<TQuery, TRow>(
        TQuery query,
        string? text,
        AccessLevel level,
        Func<TQuery, CancellationToken, Task<Page<TRow>>> list,
        Func<TRow, string> textOf,
        CancellationToken cancellationToken
    )
        where TQuery : ListQuery
    {
        if (text is null || level == AccessLevel.Admin)
            return await list(query, cancellationToken);

        // A cursor that leads only to hidden matches would reveal them too.
        var page = await ReadAsync(query);
        return page.Next is not null && (await ReadAsync(query with { After = page.Next, Limit = 1 })).Items.IsEmpty
            ? page with
            {
                Next = null,
            }
            : page;

        async Task<Page<TRow>> ReadAsync(TQuery rest)
        {
            var rows = ImmutableArray.CreateBuilder<TRow>();
            do
            {
                var stored = await list(rest, cancellationToken);
                var visible = stored.Items.RemoveAll(row =>
                    !SecretText.Mask(textOf(row)).Contains(text, StringComparison.OrdinalIgnoreCase)
                );
                rows.AddRange(visible);
                rest = rest with { After = stored.Next, Limit = rest.Limit - visible.Length };
            } while (rest is { After: not null, Limit: > 0 });
            return new(rows.ToImmutable(), rest.After);
        }
    }
}
