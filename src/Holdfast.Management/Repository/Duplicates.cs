using System.Data.Common;
using Dapper;
using Holdfast.Contracts.History;

namespace Holdfast.Management.Repository;

/// <summary>
/// Recognizes events and audit entries that the database already has. They have no ID outside one database, so they
/// are compared by content and counted: two equal rows in one source remain two rows.
/// </summary>
internal sealed class Duplicates(long until)
{
    private readonly Dictionary<object, long> _seen = [];

    /// <summary>For the collector, which skips the lookup for rows that are newer than everything merged.</summary>
    public static async Task<Duplicates> OfMergedAsync(DbTransaction transaction) =>
        new(
            await transaction.Connection!.ExecuteScalarAsync<long>("SELECT merged_until FROM fence", null, transaction)
        );

    /// <summary>Records that rows up to a time were added which the journals may deliver again.</summary>
    public static Task<int> ExpectUntilAsync(DbTransaction transaction, DateTimeOffset until) =>
        transaction.Connection!.ExecuteAsync(
            "UPDATE fence SET merged_until = @until WHERE merged_until < @until",
            new { until = Stamp.Of(until) },
            transaction
        );

    public Task<bool> ContainsAsync(DbTransaction transaction, EventRow row) =>
        ContainsAsync(
            transaction,
            row.At,
            // The concatenations keep the databases on the index by time.
            """
            SELECT count(*) FROM events WHERE at = @at AND node || '' = @Node AND kind || '' = @Kind
                AND message = @Message AND coalesce(role, '') = @role AND coalesce(resource, '') = @resource
            """,
            new
            {
                at = Stamp.Of(row.At),
                row.Node,
                row.Kind,
                row.Message,
                role = row.Role ?? "",
                resource = row.Resource ?? "",
            }
        );

    public Task<bool> ContainsAsync(DbTransaction transaction, AuditRow row) =>
        ContainsAsync(
            transaction,
            row.At,
            "SELECT count(*) FROM audit WHERE at = @at AND who = @Who AND origin = @From AND node = @Node AND what = @What",
            new
            {
                at = Stamp.Of(row.At),
                row.Who,
                row.From,
                row.Node,
                row.What,
            }
        );

    private async Task<bool> ContainsAsync(DbTransaction transaction, DateTimeOffset at, string count, object content)
    {
        if (Stamp.Of(at) > until)
            return false;
        var occurrence = _seen[content] = _seen.GetValueOrDefault(content) + 1;
        return await transaction.Connection!.ExecuteScalarAsync<long>(count, content, transaction) >= occurrence;
    }
}
