using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Holdfast.Cluster;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Repository;
using Holdfast.Store.Postgres;
using Npgsql;

namespace Holdfast.Management.Settings;

/// <summary>Tries a PostgreSQL as repository database: connects and asks, in a transaction that can write nothing.</summary>
internal sealed class DatabaseTest(TimeProvider time)
{
    private const int Seconds = 5;
    private static readonly int Newest = Repository.Schema.Steps[^1].Version;

    /// <summary>Tries one.</summary>
    /// <exception cref="HoldfastException">Code <c>store.address-invalid</c>.</exception>
    public async Task<DatabaseReport> TryAsync(RepositoryOptions options, CancellationToken cancellationToken)
    {
        if (options.Problem is var (role, reason)) return No($"Cannot connect to database role {role}: {reason}", "See 'holdfast history status'.");
        var address = PostgresAddress.Parse(options.Address);
        var begun = time.GetTimestamp();
        try
        {
            var connection = new NpgsqlConnectionStringBuilder(address.ConnectionString) { ApplicationName = "holdfast-test", Timeout = Seconds, CommandTimeout = Seconds, Pooling = false };
            await using var source = PostgresDialect.Connect(connection, options.CaCertificate);
            await using var opened = await source.WithTargetSession(TargetSessionAttributes.Any).OpenConnectionAsync(cancellationToken);
            await using var transaction = await opened.BeginTransactionAsync(cancellationToken);
            await AskAsync("SET TRANSACTION READ ONLY");
            var standby = await AskAsync("SELECT pg_is_in_recovery()") is true;
            var there = await AskAsync("SELECT to_regnamespace($1) IS NOT NULL", options.Schema) is true;
            var may = await AskAsync(there ? "SELECT has_schema_privilege($1, 'CREATE')" : "SELECT has_database_privilege(current_database(), 'CREATE') AND $1 <> ''", options.Schema) is true;
            var known = await AskAsync("SELECT to_regclass($1) IS NOT NULL", options.Schema + ".schema_version") is true ? Convert.ToInt32(await AskAsync($"SELECT coalesce(max(version), 0) FROM {options.Schema}.schema_version") ?? 0, CultureInfo.InvariantCulture) : 0;
            return Judge(standby, may, known) with { Database = address.Spoken, Version = $"PostgreSQL {opened.PostgreSqlVersion}", Milliseconds = Math.Round(time.GetElapsedTime(begun).TotalMilliseconds, 1), Schema = known };

            async Task<object?> AskAsync([StringSyntax("Sql")] string sql, params string[] values)
            {
                await using var command = new NpgsqlCommand(sql, opened, transaction);
                foreach (var value in values) command.Parameters.Add(new NpgsqlParameter { Value = value });
                return await command.ExecuteScalarAsync(cancellationToken);
            }
        }
        catch (Exception exception) when (exception is NpgsqlException or TimeoutException or System.Net.Sockets.SocketException or IOException)
        {
            return new DatabaseReport(false, $"Cannot connect to {address.Spoken}: {exception.Message.TrimEnd('.')}.", "Check the address, the password and pg_hba.conf for every possible owner of the management role.", address.Spoken, null, null, null);
        }
    }

    /// <summary>What follows from what was found.</summary>
    internal static DatabaseReport Judge(bool standby, bool mayCreate, int schema) =>
        standby ? No("The server is a read-only standby.", "List all database hosts; the primary is selected automatically.")
        : schema > Newest ? No($"The database has history schema {schema}; this version supports up to {Newest}.", "Install the newer version on every node first.")
        : !mayCreate ? No("The database user is not allowed to create tables.", "GRANT CREATE on the database, or on schema holdfast_history, to that user.")
        : new(true, schema == 0 ? "Connected. The database has no history yet." : "Connected. The database has a compatible history.", null, "", null, null, null);

    private static DatabaseReport No(string sentence, string hint) => new(false, sentence, hint, "", null, null, null);
}
