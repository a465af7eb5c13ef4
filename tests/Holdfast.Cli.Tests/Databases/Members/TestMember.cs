using System.Globalization;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Replication;
using Npgsql;

namespace Holdfast.Cli.Tests.Databases.Members;

/// <summary>A member's server, driven as the keeper would.</summary>
internal sealed class TestMember : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly MemberLab _lab;

    public TestMember(MemberLab lab, PostgresServerOptions options)
    {
        var (certificate, key) = lab.Secrets.IssueServerCertificate(options.Node, [options.ListenAddresses]);
        (_lab, Options, Server) = (lab, options, new(options));
        Configuration = new() { Certificate = new(certificate, key), AdmitsClients = true };
    }

    public PostgresServerOptions Options { get; }

    public PostgresServer Server { get; private set; }

    public ServerConfiguration Configuration { get; set; }

    public string Data => Options.DataDirectory;

    public Upstream AsUpstream => new(Options.Node, Options.ListenAddresses);

    public ValueTask DisposeAsync() => Server.DisposeAsync();

    /// <summary>Forgets everything, as a new agent does.</summary>
    public async Task ReplaceAgentAsync()
    {
        await Server.DisposeAsync();
        Server = new(Options);
    }

    /// <summary>Stops the server and forgets what a reboot would.</summary>
    public async Task RebootAsync()
    {
        await Server.StopAsync(Patience, default);
        Directory.Delete($"{Options.RunDirectory}-postgresql", recursive: true);
        await ReplaceAgentAsync();
    }

    /// <summary>Starts a server that is expected to exit.</summary>
    public async Task FailStartAsync()
    {
        await Server.StartAsync(Configuration, default);
        await Wait.UntilAsync(async () => !await Server.IsRunningAsync(default));
    }

    /// <summary>This primary, as if each of its promotions had been a failover.</summary>
    public async Task<SourceServer> AsSourceAsync()
    {
        var sample = await UntilAsync(_ => true);
        return new(Options.Node, Options.ListenAddresses, sample.SystemId, sample.Position.Timeline)
        {
            ExplainedTimelines = [.. Enumerable.Range(1, sample.Position.Timeline)],
        };
    }

    public async Task<ServerSample> UntilAsync(Func<ServerSample, bool> condition)
    {
        try
        {
            return (
                await Wait.ForValueAsync(
                    () => Server.SampleAsync(default),
                    sample => sample is not null && condition(sample),
                    $"a state of {Options.Node}"
                )
            )!;
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException(
                $"{timeout.Message}\n{string.Join('\n', File.ReadLines(Options.LogFile).TakeLast(15))}"
            );
        }
    }

    public async Task StartAsync(TestMember? upstream = null)
    {
        Configuration = Configuration with { Upstream = upstream?.AsUpstream };
        await Server.StartAsync(Configuration, default);
        await UntilAsync(sample => !sample.IsReplaying);
        await Server.ConfigureAsync(Configuration, default);
    }

    public Task<IReadOnlyList<string>> ConfigureAsync(Func<ServerConfiguration, ServerConfiguration> change) =>
        Server.ConfigureAsync(Configuration = change(Configuration), default);

    public async Task<WalPosition> PromoteAsync(int timeline)
    {
        await ConfigureAsync(configuration => configuration with { Upstream = null });
        var fork = await Server.PromoteAsync("orders/db", _lab.Warrant("orders"), "primary", timeline, default);
        await Server.ConfigureAsync(Configuration, default);
        return fork;
    }

    public async Task CreatePrimaryAsync()
    {
        await Server.InitializeAsync(default);
        await StartAsync();
        await PromoteAsync(2);
        await SqlAsync("CREATE TABLE t (v text)");
    }

    public async Task CloneAndStartAsync(TestMember primary)
    {
        await Server.CloneAsync(await primary.AsSourceAsync(), default);
        await StartAsync(primary);
    }

    public Task KeepSlotsAsync(params TestMember[] members) =>
        Server.KeepSlotsAsync(members.ToDictionary(member => member.Options.Node, _ => (long?)null), default);

    /// <summary>Waits until this standby has replayed all that the primary has now.</summary>
    public async Task CatchUpAsync(TestMember primary)
    {
        var target = (await primary.UntilAsync(_ => true)).Position;
        await Safety.CheckAsync(() =>
            UntilAsync(sample =>
                sample.StreamingFrom == primary.Options.ListenAddresses
                && sample.Position.Timeline == target.Timeline
                && sample.ReplayLsn >= target.Lsn
            )
        );
    }

    /// <summary>Ends the server without a checkpoint.</summary>
    public Task CrashAsync() => _lab.Leash.StopAsync(Options.Unit, 3, Patience, default);

    /// <summary>Writes enough WAL that a small <c>max_slot_wal_keep_size</c> invalidates every idle slot.</summary>
    public async Task RecycleWalAsync()
    {
        for (var round = 0; round < 3; round++)
        {
            await SqlAsync("SELECT pg_logical_emit_message(true, '', '')::text; SELECT pg_switch_wal()::text");
            await Server.CheckpointAsync(default);
        }
    }

    public Task<string?> RowsAsync() => SqlAsync("SELECT string_agg(v, ',' ORDER BY v) FROM t");

    /// <summary>Runs SQL as a remote client, by default as the administrator.</summary>
    public async Task<string?> SqlAsync(string sql, string user = DatabaseSecrets.AdminUser, string? password = null)
    {
        await using var connection = await ConnectAsync(user, password);
        await using var command = new NpgsqlCommand(sql, connection);
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }

    public async Task<NpgsqlConnection> ConnectAsync(string user = DatabaseSecrets.AdminUser, string? password = null)
    {
        var connection = new NpgsqlConnection(
            $"Host={Options.ListenAddresses};Port={Options.Port};Database=postgres;Username={user};"
                + $"Password={password ?? _lab.Secrets.AdminPassword};SslMode=Require;GssEncryptionMode=Disable;Pooling=false;Timeout=60;CommandTimeout=60"
        );
        await connection.OpenAsync();
        return connection;
    }
}
