using System.Text;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>An event of the server's event scheduler.</summary>
internal sealed record ScheduledEvent(
    string Schema,
    string Name,
    EventStatus Status,
    string Definer,
    string SqlMode,
    string CharacterSet,
    string Collation,
    string Originator
)
{
    private const string Query = """
        select hex(event_schema), hex(event_name), status, hex(definer), sql_mode, character_set_client,
        collation_connection, originator from information_schema.events
        """;

    public string FullName => $"{Schema}.{Name}";

    public static async Task<List<ScheduledEvent>> ListAsync(SqlClient client, CancellationToken token) =>
        (await client.QueryAsync(Query, token)).ConvertAll(row => new ScheduledEvent(
            Decode(row[0]),
            Decode(row[1]),
            Enum.TryParse<EventStatus>(row[2], ignoreCase: true, out var known) ? known : EventStatus.DisabledOnReplica,
            Decode(row[3]),
            row[4],
            row[5],
            row[6],
            row[7]
        ));

    private static string Decode(string hex) => Encoding.UTF8.GetString(Convert.FromHexString(hex));
}
