using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Contracts.History;
using Npgsql;

namespace Holdfast.Agent.History;

/// <summary>The management service's account in a replicated database. It owns one database and has no other rights.</summary>
internal static class HistoryAccount
{
    private const string Name = HistoryLogin.Account;
    private const string Marker = DatabaseSecrets.HistoryMarker;

    /// <summary>Derives the password from the database's sealed secrets, so that it needs no record of its own.</summary>
    public static string PasswordOf(DatabaseSecrets secrets) =>
        secrets.HistoryPassword
        ?? Convert.ToHexStringLower(
            HMACSHA256.HashData(Encoding.UTF8.GetBytes(secrets.CaKey), Encoding.UTF8.GetBytes(Name))
        );

    /// <summary>Creates whatever is missing, and resets the password.</summary>
    /// <exception cref="HoldfastException">Code <c>history.account-taken</c>.</exception>
    public static async Task CreateAsync(NpgsqlConnection admin, string password, CancellationToken cancellationToken)
    {
        var comment = await RunAsync(
            $"SELECT coalesce(shobj_description(oid, 'pg_authid'), '') FROM pg_roles WHERE rolname = '{Name}'"
        );
        var owner = await RunAsync($"SELECT pg_get_userbyid(datdba)::text FROM pg_database WHERE datname = '{Name}'");
        if (comment is not (null or Marker) || owner is not (null or Name))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "history.account-taken",
                $"The server has an account or database named {Name} that Holdfast did not create.",
                "Rename it, or move the history to another database role."
            );

        // One command is one transaction, so the account never exists without its marker.
        await RunAsync(
            $"""
            {(comment is null ? "CREATE" : "ALTER")} ROLE {Name} LOGIN PASSWORD '{ScramVerifier.Of(password)}';
            COMMENT ON ROLE {Name} IS '{Marker}';
            ALTER ROLE {Name} SET synchronous_commit = on
            """
        );
        if (owner is null)
            await RunAsync($"CREATE DATABASE {Name} OWNER {Name} TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
        await RunAsync($"REVOKE ALL ON DATABASE {Name} FROM PUBLIC");

        async Task<string?> RunAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, admin);
            return await command.ExecuteScalarAsync(cancellationToken) as string;
        }
    }
}
