using Holdfast.Protection.Tests.Databases;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Tests.Databases;

/// <summary>
/// A vault and a server made by pg_createcluster, in a temporary directory and without TCP. Backups and restores go
/// through the command line, and restored servers are started with the command that it prints.
/// </summary>
internal sealed class DebianSite : IDisposable
{
    /// <summary>PGBIN selects another PostgreSQL version.</summary>
    public static readonly string Programs = Environment.GetEnvironmentVariable("PGBIN") ?? PostgresServer.Programs;

    private readonly List<DebianInstance> _servers = [];

    public string Root { get; } = PostgresServer.MakeFolder("holdfast-debian-");

    public string Config { get; private set; } = "";

    public DebianInstance Production { get; private set; } = null!;

    public static string AsPostgres(params string[] command) =>
        PostgresServer.Run("runuser", ["-u", "postgres", "--", .. command]);

    /// <param name="prepare">A shell script that runs in <see cref="Root"/> before the first start.</param>
    public async Task CreateAsync(string prepare = "")
    {
        using var password = new VaultPassword("secret");
        await using var backend = VaultBackends.Open(VaultUrl.Parse($"{Root}/vault"));
        await using var vault = await VaultRepository.InitAsync(
            backend,
            password,
            new() { KeyDerivation = new ScryptParameters(1024, 8, 1) },
            default
        );

        var version = Directory.GetParent(PostgresServer.Programs)!.Name;
        Config = $"{Root}/etc/{version}/main";
        PostgresServer.Run("chown", "postgres:", Root);
        Shell(
            $"""
            mkdir etc spool
            {Programs}/initdb -N -A trust --locale=C -E UTF8 --wal-segsize=1 -D live
            # pg_createcluster adopts only directories of a version that Debian has installed.
            cp live/PG_VERSION version; echo {version} >live/PG_VERSION
            PG_CLUSTER_CONF_ROOT={Root}/etc pg_createcluster {version} main -d {Root}/live -s {Root} -l {Root}/live.log \
                -p 5432 --start-conf manual -o external_pid_file={Root}/main.pid -o ssl=off
            cp version live/PG_VERSION
            ln -s {Config} config
            cat >config/conf.d/site.conf <<END
            listen_addresses = ''
            fsync = off
            shared_buffers = 8MB
            max_connections = 120
            archive_mode = on
            archive_command = 'cp -p %p {Root}/spool/.%f && mv {Root}/spool/.%f {Root}/spool/%f'
            END
            {prepare}
            """
        );
        _servers.Add(Production = new($"{Root}/live", Root));
        StartSource();
        Production.Sql("create table t (n int primary key, padding text)");
    }

    public void StartSource(string options = "") =>
        Shell(
            $"{Programs}/pg_ctl -D {Root}/live -l live.log -o '-c config_file={Config}/postgresql.conf {options}' start"
        );

    public string Shell(string script) => AsPostgres("sh", "-ec", $"cd {Root}\n{script}");

    public Task<Ran> TryAsync(string verb, string[] options, TimeProvider? time = null) =>
        CommandLineRun.OfAsync(
            [
                "database",
                verb,
                "db",
                "--vault",
                $"{Root}/vault",
                .. options,
                .. verb == "log" ? ["--spool", $"{Root}/spool"]
                : options.Contains("--programs") ? []
                : (string[])["--programs", Programs],
            ],
            time: time,
            environment: name =>
                name switch
                {
                    "HOLDFAST_PASSWORD" => "secret",
                    "XDG_CACHE_HOME" => $"{Root}/cache",
                    _ => null,
                }
        );

    public async Task<Ran> RunAsync(string verb, params string[] options)
    {
        var ran = await TryAsync(verb, options);
        Assert.True(ran.Exit == 0, $"{verb}: {ran.Out}{ran.Error}");
        return ran;
    }

    public async Task RefusedAsync(string reason, string verb, params string[] options)
    {
        var ran = await TryAsync(verb, options);
        Assert.True(
            ran.Exit == 4 && (ran.Out + ran.Error).Contains(reason, StringComparison.Ordinal),
            $"{verb}: {ran}"
        );
    }

    public Task<Ran> BackUpAsync() => RunAsync("backup", "--data", Production.Data, "--json");

    public Task ShipAsync()
    {
        Production.Archive();
        return RunAsync("log");
    }

    public async Task<DebianInstance> RestoreAsync(params string[] options)
    {
        var target = $"{Root}/it's no {_servers.Count}";
        var replaces = options.Contains("--replace-source");
        var ran = await RunAsync("restore", ["--target", target + "/", .. options]);
        Assert.Contains(replaces ? "replaces the source" : "isolated copy", ran.Out, StringComparison.Ordinal);
        Assert.Equal("", ran.Error);

        var server = new DebianInstance(target, replaces ? Root : target);
        _servers.Add(server);
        var start = ran.Out.Split('\n').SkipWhile(line => line != "Start the server:").ElementAt(1);
        PostgresServer.Run("sh", "-c", $"{start} || ! cat \"$0\" >&2", $"{target}/holdfast/server.log");
        server.WaitUntil("not pg_is_in_recovery()");
        return replaces ? Production = server : server;
    }

    /// <summary>Destroys the production server with its data, configuration and spool.</summary>
    public void LoseProduction()
    {
        Production.Kill();
        Directory.Delete(Production.Data, recursive: true);
        Shell("rm -rf etc spool; mkdir spool");
    }

    public void Dispose()
    {
        Assert.All(_servers, server => server.Kill()); // Unlike a loop, it reaches every server after a failure.
        Directory.Delete(Root, recursive: true);
    }
}
