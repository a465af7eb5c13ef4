using System.Globalization;
using System.Net;
using Holdfast.Cluster;
using Npgsql;

namespace Holdfast.Store.Postgres;

/// <summary>
/// Where a shared database is: <c>postgres://USER:PASSWORD@HOST:PORT,HOST:PORT/DATABASE?sslmode=verify-full&amp;sslrootcert=FILE</c>, as
/// PostgreSQL's own programs take it. With several hosts the first that takes writes is used. <c>failover=fenced</c> is ours.
/// </summary>
public sealed record PostgresAddress
{
    private static readonly string[] Schemes = ["postgres://", "postgresql://"];

    private PostgresAddress(string text, NpgsqlConnectionStringBuilder connection) => (Text, Connection) = (text, connection);

    /// <summary>Gets the address as it was given; it may hold a password.</summary>
    public string Text { get; }

    /// <summary>Gets the address without its password, for people.</summary>
    public string Spoken => $"postgres://{Connection.Username}@{Connection.Host}/{Connection.Database}";

    /// <summary>
    /// Gets whether the database may be used by itself after a failover: an administrator's standing word that whatever promotes a standby makes sure that the server before is off, or cannot write.
    /// </summary>
    public bool IsFenced { get; private init; }

    /// <summary>
    /// Gets what the network between a node and the database could do with this address, in one sentence; null when it is <c>sslmode=verify-full</c>, or when no host is beyond this machine.
    /// </summary>
    public string? Exposure => Connection.SslMode switch
    {
        _ when Hosts.All(IsLocal) => null,
        SslMode.VerifyFull => null,
        SslMode.VerifyCA => "The database's host name is not verified: any server with a certificate from the same authority could impersonate it and control the cluster.",
        SslMode.Require => "The database's certificate is not verified: a server that impersonates it could obtain the password and control the cluster.",
        _ => "The database connection does not require TLS: an eavesdropper could read the password in clear text and control the cluster.",
    };

    /// <summary>Gets what Npgsql connects with, all hosts and the password included.</summary>
    public string ConnectionString => Connection.ConnectionString;

    /// <summary>Gets the hosts, with their ports where they were given.</summary>
    internal string[] Hosts => Connection.Host!.Split(',');

    internal NpgsqlConnectionStringBuilder Connection { get; }

    /// <summary>Reads an address.</summary>
    /// <exception cref="HoldfastException">Code <c>store.address-invalid</c>.</exception>
    public static PostgresAddress Parse(string text)
    {
        text = text.Trim();
        if (Schemes.FirstOrDefault(scheme => text.StartsWith(scheme, StringComparison.Ordinal)) is not { } scheme) throw Invalid("it does not begin with postgres://");
        var (rest, query) = Cut(text[scheme.Length..], '?');
        var slash = rest.LastIndexOf('/');
        if (slash < 0 || slash == rest.Length - 1) throw Invalid("the database name is missing");
        var (authority, database) = (rest[..slash], Uri.UnescapeDataString(rest[(slash + 1)..]));
        var at = authority.LastIndexOf('@');
        if (at < 0 || at == authority.Length - 1) throw Invalid(at < 0 ? "the user is missing" : "the host is missing");
        var (user, password) = Cut(authority[..at], ':');
        if (user.Length == 0) throw Invalid("the user is missing");
        var connection = new NpgsqlConnectionStringBuilder { Host = CheckedHosts(authority[(at + 1)..]), Database = database, Username = Uri.UnescapeDataString(user) };
        if (password is not null) connection.Password = Uri.UnescapeDataString(password);
        var fenced = false;
        foreach (var option in (query ?? "").Split('&', StringSplitOptions.RemoveEmptyEntries)) Set(connection, option, ref fenced);
        return new(text, connection) { IsFenced = fenced };
    }

    /// <inheritdoc/>
    public override string ToString() => Spoken;

    private static bool IsLocal(string host)
    {
        var colon = host.LastIndexOf(':');
        var name = host.StartsWith('[') ? host[1..host.IndexOf(']', StringComparison.Ordinal)] : colon < 0 ? host : host[..colon];
        return name is "localhost" || (IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address));
    }

    private static string CheckedHosts(string hosts)
    {
        foreach (var host in hosts.Split(','))
        {
            var colon = host.LastIndexOf(':');
            var named = colon < 0 || host.EndsWith(']') ? host : host[..colon];
            if (named.Length == 0 || named is "[]") throw Invalid("the host is missing");
            if (named != host && !(int.TryParse(host[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is > 0 and < 65536)) throw Invalid($"'{host[(colon + 1)..]}' is not a valid port");
        }

        return hosts;
    }

    private static void Set(NpgsqlConnectionStringBuilder connection, string option, ref bool fenced)
    {
        var (name, value) = Cut(option, '=');
        value = Uri.UnescapeDataString(value ?? "");
        switch (name)
        {
            case "sslmode": connection.SslMode = Enum.TryParse<SslMode>(value.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out var mode) ? mode : throw Invalid($"'{value}' is not a valid sslmode"); break;
            case "sslrootcert": connection.RootCertificate = value; break;
            case "sslcert": connection.SslCertificate = value; break;
            case "sslkey": connection.SslKey = value; break;
            case "failover": fenced = value == "fenced" ? true : throw Invalid($"'{value}' is not a valid failover value; use fenced or omit the option"); break;
            default: throw Invalid($"'{name}' is not a supported option; use sslmode, sslrootcert, sslcert, sslkey or failover");
        }
    }

    private static (string Before, string? After) Cut(string text, char at) => text.IndexOf(at, StringComparison.Ordinal) is var found and >= 0 ? (text[..found], text[(found + 1)..]) : (text, null);

    private static HoldfastException Invalid(string why) =>
        new(ErrorKind.Invalid, "store.address-invalid", $"Invalid database URL: {why}.", "For example: postgres://holdfast:PASSWORD@db.example:5432/holdfast");
}
