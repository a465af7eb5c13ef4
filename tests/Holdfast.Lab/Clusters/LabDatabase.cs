using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Clusters;

/// <summary>PostgreSQL on a host of its own, whose disk forgets in a power-off what was not synchronised.</summary>
public sealed class LabDatabase(LabHost host)
{
    private const string Data = "/var/lib/holdfast/postgres";
    private const string AsPostgres = "setpriv --reuid=postgres --regid=postgres --init-groups --";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    /// <summary>Gets the host.</summary>
    public LabHost Host => host;

    /// <summary>Gets whether the server's process is there.</summary>
    public bool IsRunning => host.Find(arguments => arguments is [var program, "-D", Data, ..] && Path.GetFileName(program) == "postgres").Count > 0;

    private static string Programs { get; } = Directory.Exists("/usr/lib/postgresql") ? Directory.EnumerateDirectories("/usr/lib/postgresql").Order().Last() + "/bin" : "";

    /// <summary>Powers the host on and makes a database, open to everybody as <c>postgres</c>.</summary>
    public async Task CreateAsync()
    {
        await host.PowerOnAsync();
        await ShellAsync($"""
            install -d -o postgres -m 700 {Data}
            {AsPostgres} {Programs}/initdb -D {Data} -A trust -U postgres --no-locale -E UTF8 >/dev/null
            echo 'host all all all trust' >>{Data}/pg_hba.conf
            echo 'host replication all all trust' >>{Data}/pg_hba.conf
            """);
        await StartAsync();
    }

    /// <summary>Makes the database <c>holdfast</c> with a user of that name, who needs a password and TLS. What follows this server has both too.</summary>
    /// <param name="password">The password; nothing that SQL would have to quote.</param>
    /// <param name="servers">The hosts that the certificate shall name.</param>
    /// <returns>The certificate, which is its own authority, as PEM.</returns>
    public async Task<string> AdmitHoldfastAsync(string password, IReadOnlyList<LabHost> servers)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=database of the lab", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var server in servers) names.AddIpAddress(IPAddress.Parse(server.Address));
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-2), now.AddDays(2)); // Wall clocks of the lab jump by hours.
        await ShellAsync($"""
            cat >{Data}/server.crt <<'END'
            {certificate.ExportCertificatePem()}
            END
            cat >{Data}/server.key <<'END'
            {key.ExportPkcs8PrivateKeyPem()}
            END
            chown postgres {Data}/server.*; chmod 600 {Data}/server.key
            sed -i '1i hostssl holdfast holdfast all scram-sha-256\nhost all holdfast all reject' {Data}/pg_hba.conf
            sync --file-system {Data}
            """);
        foreach (var sql in (string[])["alter system set ssl = on", "select pg_reload_conf()", $"create user holdfast password '{password}'", "create database holdfast owner holdfast"]) await QueryAsync(sql);
        return certificate.ExportCertificatePem();
    }

    /// <summary>Powers the host on, if need be, and makes a copy of another database that follows it.</summary>
    public async Task FollowAsync(LabDatabase primary)
    {
        if (!host.IsOn) await host.PowerOnAsync();
        await ShellAsync($"rm -rf {Data}; install -d -o postgres -m 700 {Data}; {AsPostgres} {Programs}/pg_basebackup -h {primary.Host.Address} -U postgres -D {Data} -R -X stream -c fast");
        await StartAsync();
    }

    /// <summary>Lets every commit wait for the standby from now on.</summary>
    public async Task WaitForStandbyAsync()
    {
        foreach (var sql in (string[])["alter system set synchronous_standby_names = '*'", "select pg_reload_conf()"]) await QueryAsync(sql);
    }

    /// <summary>Starts it unless it runs, also after a power-on, and waits until it answers.</summary>
    public async Task StartAsync()
    {
        if (!IsRunning) host.Start([.. AsPostgres.Split(' '), $"{Programs}/postgres", "-D", Data, "-c", "listen_addresses=*", "-c", "unix_socket_directories="], log: "postgres");
        await Waiting.UntilAsync(async () => (await TryQueryAsync("select 1")).ExitCode == 0, Limit, "PostgreSQL answers", Look);
    }

    /// <summary>Lets it drop everything at once, as a crash would.</summary>
    public Task CrashAsync() => ShellAsync($"{AsPostgres} {Programs}/pg_ctl -D {Data} -m immediate stop");

    /// <summary>Asks it, as its administrator.</summary>
    /// <returns>What it answered, a row a line.</returns>
    /// <exception cref="InvalidOperationException">It refused, or did not answer.</exception>
    public async Task<string> QueryAsync(string sql)
    {
        var result = await TryQueryAsync(sql);
        return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException($"{sql} on {host.Name}: {result.Output.Trim()}");
    }

    /// <summary>Asks it, whatever comes of it.</summary>
    public Task<CommandResult> TryQueryAsync(string sql) => host.RunAsync(["psql", "-h", "127.0.0.1", "-U", "postgres", "-At", "-c", sql], Limit);

    private async Task ShellAsync(string script)
    {
        var result = await host.RunAsync(["sh", "-ec", script], Limit);
        if (result.ExitCode != 0) throw new InvalidOperationException($"{script} on {host.Name}: {result.Output.Trim()}");
    }
}
