using Holdfast.Cluster;
using Holdfast.Store.Postgres;

namespace Holdfast.Management.Repository;

/// <summary>Where history is kept.</summary>
public sealed record RepositoryOptions
{
    /// <summary>Gets where: <c>sqlite:/PATH</c>, or <c>postgres://USER:PASSWORD@HOST,HOST/DATABASE</c>; of several hosts the one that takes writes is used.</summary>
    public required string Address { get; init; }

    /// <summary>Gets the schema in PostgreSQL, one cluster each. The default is <c>holdfast_history</c>.</summary>
    public string Schema { get; init; } = "holdfast_history";

    /// <summary>Gets the certificate authority, as PEM, that the PostgreSQL servers are verified against; null for what the address says.</summary>
    public string? CaCertificate { get; init; }

    /// <summary>Gets the database role and the reason why it has no address; null when there is one.</summary>
    internal (string Role, string Reason)? Problem { get; private init; }

    /// <summary>A database role whose login is not known.</summary>
    internal static RepositoryOptions Unresolved(string role, string reason) => new() { Address = "", Problem = (role, reason) };

    /// <summary>Chooses the database.</summary>
    /// <exception cref="HoldfastException">Codes <c>repository.options-invalid</c>, <c>store.address-invalid</c>.</exception>
    internal ISqlDialect Dialect()
    {
        const string Sqlite = "sqlite:";
        if (Problem is var (role, reason)) return new UnresolvedDialect(role, reason);
        if (!Address.StartsWith(Sqlite, StringComparison.Ordinal)) return new PostgresDialect(PostgresAddress.Parse(Address), Schema, CaCertificate);
        return Path.IsPathRooted(Address[Sqlite.Length..]) ? new SqliteDialect(Address[Sqlite.Length..]) : throw Invalid(nameof(Address), $"'{Address}' does not contain an absolute file path");
    }

    private static HoldfastException Invalid(string name, string why) => new(ErrorKind.Invalid, "repository.options-invalid", $"{name}: {why}.", "For example: sqlite:/var/lib/holdfast/management/history.db.");
}
