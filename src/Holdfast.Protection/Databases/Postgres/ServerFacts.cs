using System.Globalization;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>What a backup asks of a server before it begins.</summary>
internal sealed record ServerFacts(
    int Version,
    DateTimeOffset Start,
    bool IsStandby,
    long SegmentBytes,
    IReadOnlyList<(string Id, string Location)> Tablespaces,
    IReadOnlyList<string> ConfigFiles,
    string Preloaded
)
{
    private const string Statement = """
        select json_build_object(
          'version', current_setting('server_version_num')::int,
          'start', to_char(pg_postmaster_start_time() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US0"Z"'),
          'standby', pg_is_in_recovery(),
          'preloaded', current_setting('shared_preload_libraries'),
          'segment', (select setting::bigint from pg_settings where name = 'wal_segment_size'),
          'tablespaces', (select coalesce(json_agg(json_build_array(oid::text, pg_tablespace_location(oid))), '[]')
            from pg_tablespace where pg_tablespace_location(oid) like '/%'),
          'files', json_build_array(
            current_setting('config_file'), current_setting('hba_file'), current_setting('ident_file')))
        """;

    public static async Task<ServerFacts> QueryAsync(PsqlSession session, CancellationToken cancellationToken)
    {
        var answer = await session.AskJsonAsync(Statement, cancellationToken);
        return new(
            answer.GetProperty("version").GetInt32(),
            DateTimeOffset.Parse(answer.GetProperty("start").GetString()!, CultureInfo.InvariantCulture),
            answer.GetProperty("standby").GetBoolean(),
            answer.GetProperty("segment").GetInt64(),
            [
                .. answer
                    .GetProperty("tablespaces")
                    .EnumerateArray()
                    .Select(each => (each[0].GetString()!, each[1].GetString()!)),
            ],
            [.. answer.GetProperty("files").EnumerateArray().Select(each => Path.GetFullPath(each.GetString()!))],
            answer.GetProperty("preloaded").GetString()!
        );
    }
}
