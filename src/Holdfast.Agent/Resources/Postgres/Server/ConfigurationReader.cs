using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>What a server has loaded, and what the configuration files in its data directory hold.</summary>
/// <param name="Hba">The data directory's own <c>pg_hba.conf</c>.</param>
/// <param name="Altered">The settings in <c>postgresql.auto.conf</c>.</param>
/// <param name="Edited">The settings in the data directory's <c>postgresql.conf</c>; limits only if they are higher.</param>
internal sealed record ConfigurationState(
    string Digest,
    string SynchronousSetting,
    bool IsStandby,
    string Hba,
    string Ident,
    string[] Altered,
    string[] AlteredInEffect,
    Dictionary<string, int> Limits,
    string[] Edited,
    bool IsStreaming
);

/// <summary>Reads a server's configuration. That makes it parse all its files, so it is done only after a change.</summary>
internal sealed class ConfigurationReader(LocalConnection connection, string dataDirectory)
{
    // The first column covers everything that ReadState depends on.
    private const string ReadVersion = """
        SELECT concat_ws(' ', extract(epoch FROM pg_conf_load_time()), pg_is_in_recovery(),
            ARRAY(SELECT sha224(pg_read_binary_file(name, 0, (pg_stat_file(name, true)).size, true))
                FROM unnest(ARRAY['postgresql.conf', 'postgresql.auto.conf', 'pg_hba.conf', 'pg_ident.conf']) name)),
            EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
        """;

    // initdb writes max_connections, at most 100. That is no edit, also when the role once set a lower limit.
    private const string ReadState = """
        WITH file AS MATERIALIZED (SELECT DISTINCT ON (sourcefile, lower(name)) sourcefile, lower(name) AS name, setting
            FROM pg_file_settings WHERE name IS NOT NULL ORDER BY sourcefile, lower(name), seqno DESC)
        SELECT coalesce(current_setting($1, true), ''), current_setting('synchronous_standby_names'), pg_is_in_recovery(),
            coalesce(pg_read_binary_file('pg_hba.conf', 0, 16777216, true), ''),
            coalesce(pg_read_binary_file('pg_ident.conf', 0, 16777216, true), ''),
            ARRAY(SELECT name FROM file WHERE sourcefile LIKE '%/postgresql.auto.conf'),
            ARRAY(SELECT lower(name) FROM pg_settings WHERE sourcefile LIKE '%/postgresql.auto.conf' AND context <> 'postmaster'),
            ARRAY(SELECT current_setting(name)::int4 FROM unnest($2) name),
            ARRAY(SELECT name FROM file WHERE sourcefile = $3 AND CASE WHEN name <> ALL($2) THEN true
                WHEN setting ~ '^[0-9]{1,9}$' THEN setting::int4 > current_setting(name)::int4
                    AND NOT (name = 'max_connections' AND setting::int4 <= 100) END)
        """;

    private (string Version, ConfigurationState State)? _last;

    public string OwnSettings => Path.Combine(dataDirectory, "postgresql.conf");

    public async Task<ConfigurationState> ReadAsync(CancellationToken cancellationToken)
    {
        // Read first, so that a change between the two queries makes the next call read again.
        var (version, isStreaming) = (
            await connection.QueryAsync(
                ReadVersion,
                [],
                row => (row.GetString(0), row.GetBoolean(1)),
                cancellationToken
            )
        )[0];
        if (_last is { } last && last.Version == version)
            return last.State with { IsStreaming = isStreaming };

        string[] limits = [.. ControlData.LimitLabels.Keys];
        var rows = await connection.QueryAsync(
            ReadState,
            [ServerSettings.DigestSetting, limits, OwnSettings],
            row => new ConfigurationState(
                row.GetString(0),
                row.GetString(1),
                row.GetBoolean(2),
                RawText.Decode(row.GetFieldValue<byte[]>(3)),
                RawText.Decode(row.GetFieldValue<byte[]>(4)),
                row.GetFieldValue<string[]>(5),
                row.GetFieldValue<string[]>(6),
                limits.Zip(row.GetFieldValue<int[]>(7)).ToDictionary(),
                row.GetFieldValue<string[]>(8),
                isStreaming
            ),
            cancellationToken
        );
        _last = (version, rows[0]);
        return rows[0];
    }
}
