using System.Globalization;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Tests.Databases;

namespace Holdfast.Cli.Tests.Databases;

/// <summary>Members that archive as a replicated role's do, on sockets only. The test clones and promotes them.</summary>
internal sealed class ReplicaSite(WorkerFolder vault) : IDisposable
{
    private static readonly string Programs = DebianSite.Programs;

    private readonly List<DebianInstance> _servers = [];

    public string Root { get; } = PostgresServer.MakeFolder("holdfast-replicas-");

    public DebianInstance Initialize(string name)
    {
        PostgresServer.Run("chown", "postgres:", Root);
        Shell($"{Programs}/initdb -N -A trust --locale=C -E UTF8 --wal-segsize=1 -D {name}");
        File.AppendAllText($"{Root}/{name}/postgresql.conf", "fsync = off\nshared_buffers = 8MB\nwal_keep_size = 64\n");
        return StartMember(name, upstream: null);
    }

    public DebianInstance Clone(string name, DebianInstance source)
    {
        Shell($"{Programs}/pg_basebackup -N -c fast -h {source.Socket} -D {name}");
        Shell($"rm -f {name}/pg_wal/archive_status/*.done");
        return StartMember(name, source);
    }

    /// <summary>Starts a directory with the role's settings outside it, as the agent does.</summary>
    public DebianInstance StartMember(string name, DebianInstance? upstream)
    {
        var server = new DebianInstance($"{Root}/{name}", $"{Root}/{name}.run");
        Shell(
            $"mkdir -p {server.Socket}; touch {name}/holdfast_member.json {(upstream is null ? "" : $"{name}/standby.signal")}"
        );
        Dictionary<string, string> settings = new()
        {
            ["include"] = $"{server.Data}/postgresql.conf",
            ["hba_file"] = $"{server.Data}/pg_hba.conf",
            ["ident_file"] = $"{server.Data}/pg_ident.conf",
            ["archive_mode"] = "always",
            ["archive_command"] = WalArchiving.SpoolCommand,
            ["primary_conninfo"] = upstream is null ? "" : $"host={upstream.Socket}",
            ["wal_retrieve_retry_interval"] = "100ms",
        };
        File.WriteAllText($"{server.Socket}/postgresql.conf", RecoverySettings.Format(settings));
        return Start(server, $"-c config_file={server.Socket}/postgresql.conf");
    }

    /// <summary>Promotes a standby to a timeline, with placeholders for the numbers that it skips.</summary>
    public void Promote(DebianInstance standby, int timeline)
    {
        for (var number = 2u; number < timeline; number++)
            Shell($": >>{standby.Data}/pg_wal/{WalFiles.HistoryName(number)}");
        standby.Sql("select pg_promote()");
        Assert.Equal(timeline, standby.Timeline());
    }

    public Task<WorkerMessage.Result> RunJobAsync(DebianInstance member, string type, string database = "db")
    {
        (string, string)[] keys = [("role", database), ("type", type), ("data", member.Data), ("programs", Programs)];
        var job = new JobOfTest(
            "job",
            vault.Properties([.. keys.Select(key => (key.Item1, PropertyValue.Of(key.Item2)))])
        );
        var assignment = job.Begin("a", 1).Assignment with
        {
            Due = TimeProvider.System.GetUtcNow(),
            Cache = member.Data + ".cache",
        };
        return new WorkerInProcess("database", assignment, name => new WorkerAnswer(name, Granted: true)).ResultAsync();
    }

    public Task<Ran> TryAsync(string verb, params string[] options) =>
        CommandLineRun.OfAsync([
            "database",
            verb,
            "db",
            .. options,
            $"--vault={vault.Vault}",
            $"--password-file={vault.PasswordFile}",
            $"--programs={Programs}",
        ]);

    public async Task<Ran> RunAsync(string verb, params string[] options)
    {
        var ran = await TryAsync(verb, options);
        Assert.True(ran.Exit == 0, $"{verb} {string.Join(' ', options)}: {ran.Out}{ran.Error}");
        return ran;
    }

    /// <summary>Runs <c>database seed</c> in a process of its own, because it gives up root. Returns its errors.</summary>
    public string Seed(string name, params string[] options) =>
        PostgresServer.Run(
            "sh",
            [
                "-c",
                "\"$@\" 2>&1 || echo failed",
                "sh",
                Environment.ProcessPath!,
                Path.Combine(AppContext.BaseDirectory, "holdfast.dll"),
                "database",
                "seed",
                "db",
                $"--target={Root}/{name}",
                "--user=postgres",
                $"--vault={vault.Vault}",
                $"--password-file={vault.PasswordFile}",
                $"--programs={Programs}",
                .. options,
            ]
        );

    public async Task<DebianInstance> RestoreAsync(params string[] options)
    {
        var target = string.Create(CultureInfo.InvariantCulture, $"{Root}/restored-{_servers.Count}");
        await RunAsync("restore", ["--target", target, .. options]);
        var server = Start(new(target, target), "");
        server.WaitUntil("not pg_is_in_recovery()");
        return server;
    }

    public string Shell(string script) => DebianSite.AsPostgres("sh", "-ec", $"cd {Root}\n{script}");

    public void Dispose()
    {
        Assert.All(_servers, server => server.Kill());
        Directory.Delete(Root, recursive: true);
    }

    private DebianInstance Start(DebianInstance server, string options)
    {
        _servers.Add(server);
        var log = $"{server.Data}.log";
        Shell(
            $"{Programs}/pg_ctl -D {server.Data} -l {log} -o '-c listen_addresses= -k {server.Socket} {options}' start"
                + $" || ! cat {log} >&2"
        );
        return server;
    }
}
