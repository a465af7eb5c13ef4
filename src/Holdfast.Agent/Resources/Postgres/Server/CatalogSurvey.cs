using Holdfast.Cluster.Replication;
using Npgsql;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Logs in to each database, and compares what it needs with what this node has. It loads no library.</summary>
internal sealed class CatalogSurvey(LocalSessions sessions)
{
    private const int MostListed = 10;
    private const int MostUnlogged = 3;

    private const string Databases =
        "SELECT datname::text, datcollate::text, datctype::text FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1";

    private const string Libraries = """
        WITH preloaded AS (
            SELECT setting AS list FROM pg_file_settings WHERE lower(name) = 'session_preload_libraries' AND applied
            UNION SELECT substr(entry, 27) FROM pg_db_role_setting, unnest(setconfig) entry
                WHERE starts_with(entry, 'session_preload_libraries=')
                    AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))),
        wanted AS (
            SELECT btrim(name, ' "') AS name, true AS at_login FROM preloaded, unnest(string_to_array(list, ',')) name
            UNION SELECT probin, false FROM pg_proc WHERE oid >= 16384 AND prolang = (SELECT oid FROM pg_language WHERE lanname = 'c')
            UNION SELECT plugin::text, false FROM pg_replication_slots WHERE database = current_database())
        SELECT DISTINCT short, at_login FROM wanted, regexp_replace(name, '^\$libdir/([^/]*)$', '\1') short
        WHERE short <> '' AND NOT EXISTS (
            SELECT FROM unnest(string_to_array(current_setting('dynamic_library_path') || ':$libdir', ':')) directory,
                unnest(ARRAY['', '.so']) suffix
            WHERE (pg_stat_file(replace(CASE WHEN strpos(short, '/') > 0 THEN short ELSE directory || '/' || short END, '$libdir',
                (SELECT setting FROM pg_config WHERE pg_config.name = 'PKGLIBDIR')) || suffix, true)).size IS NOT NULL)
        ORDER BY 1
        """;

    private const string Collations = """
        SELECT collname::text FROM pg_collation
        WHERE CASE WHEN oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass)
            THEN collversion <> pg_collation_actual_version(oid) END ORDER BY 1
        """;

    private const string DefaultCollation =
        "SELECT 'default' FROM pg_database WHERE datname = current_database() AND datcollversion <> pg_database_collation_actual_version(oid)";

    private const string Unlogged =
        "SELECT oid::regclass::text FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1 LIMIT 10";

    /// <summary>Gets how many databases the last survey visited.</summary>
    public int DatabaseCount { get; private set; }

    /// <exception cref="NpgsqlException">The server refused for a reason that says nothing about the node.</exception>
    public async Task<CatalogFindings> RunAsync(CancellationToken cancellationToken)
    {
        List<(string Name, string Locales)> databases;
        await using (var session = await sessions.OpenAsync(mayEvict: false, cancellationToken))
        {
            databases = await ReadAsync(
                session,
                Databases,
                row => (row.GetString(0), string.Join(" or ", new[] { row.GetString(1), row.GetString(2) }.Distinct())),
                cancellationToken
            );
        }

        DatabaseCount = databases.Count;
        List<CatalogFindings> all = [];
        foreach (var (name, locales) in databases)
            all.Add(await VisitAsync(name, locales, cancellationToken));
        return new()
        {
            Missing = [.. all.SelectMany(one => one.Missing).OrderBy(one => !one.RefusesLogins).Take(MostListed)],
            ChangedCollations = [.. all.SelectMany(one => one.ChangedCollations).Take(MostListed)],
            UnloggedTables = [.. all.SelectMany(one => one.UnloggedTables).Take(MostUnlogged)],
        };
    }

    private static Task<List<T>> ReadAsync<T>(
        NpgsqlConnection session,
        string sql,
        Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken
    ) => LocalConnection.ReadAsync(session, sql, [], read, cancellationToken);

    private async Task<CatalogFindings> VisitAsync(string database, string locales, CancellationToken cancellationToken)
    {
        await using var source = sessions.CreateSource(database);
        try
        {
            await using var session = await source.OpenConnectionAsync(cancellationToken);
            var collations = await TextsAsync(Collations);
            if (session.PostgreSqlVersion.Major >= 15)
                collations.InsertRange(0, await TextsAsync(DefaultCollation));
            return new()
            {
                Missing =
                [
                    .. await ReadAsync(
                        session,
                        Libraries,
                        row => new MissingDependency(
                            $"the library {row.GetString(0)} of database {database}",
                            row.GetBoolean(1)
                        ),
                        cancellationToken
                    ),
                ],
                ChangedCollations = [.. collations.Select(name => $"the collation {name} of database {database}")],
                UnloggedTables = [.. (await TextsAsync(Unlogged)).Select(table => $"{database}.{table}")],
            };

            Task<List<string>> TextsAsync(string sql) =>
                ReadAsync(session, sql, row => row.GetString(0), cancellationToken);
        }
        catch (PostgresException refusal)
            when (refusal.Routine is "CheckMyDatabase"
                && refusal.Detail is not null
                && refusal.SqlState != PostgresErrorCodes.InsufficientPrivilege
            )
        {
            return new() { Missing = [new($"the locale {locales} of database {database}", RefusesLogins: true)] };
        }
        catch (PostgresException refusal)
            when (refusal.SqlState
                    is PostgresErrorCodes.InvalidCatalogName
                        or PostgresErrorCodes.ObjectNotInPrerequisiteState
                        or PostgresErrorCodes.CharacterNotInRepertoire
            )
        {
            return new(); // It is being dropped, or has names that are not text.
        }
    }
}
