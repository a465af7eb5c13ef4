using Dapper;
using Holdfast.Agent.History;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.History;
using Holdfast.Management.History;
using Holdfast.Management.Repository;
using Holdfast.Management.Tests.Collecting;
using Holdfast.Store.Tests.Postgres;
using Npgsql;

namespace Holdfast.Management.Tests.History;

/// <summary>A server of its own, with TLS and the history account, because it is killed.</summary>
[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class ReplicatedHistoryTests : CollectorWorld, IDisposable
{
    private readonly PostgresServer _primary = new();
    private readonly DatabaseSecrets _secrets = NewSecrets();

    protected override RepositoryOptions Options => HistoryConnection.OptionsOf(LoginAt(_primary));

    public override async Task InitializeAsync()
    {
        await _primary.InitializeAsync();
        var (certificate, key) = _secrets.IssueServerCertificate(new NodeName("a"), ["127.0.0.1"]);
        await WriteServerFileAsync("server.crt", certificate);
        await WriteServerFileAsync("server.key", key);
        await _primary.QueryAsync("COPY (SELECT WHERE false) TO PROGRAM 'chmod 600 server.key'");
        await WriteServerFileAsync(
            "pg_hba.conf",
            $"hostssl all {HistoryLogin.Account} all scram-sha-256\nhost all,replication postgres all trust"
        );
        await _primary.QueryAsync("ALTER SYSTEM SET ssl = on");
        _primary.Kill();
        await _primary.StartAsync();
        await CreateAccountAsync();
        await base.InitializeAsync();
    }

    public void Dispose() => _primary.Dispose();

    [Fact]
    public async Task The_account_has_no_other_rights_and_trusts_only_its_own_certificate_authority()
    {
        await CreateAccountAsync();
        var rights =
            "SELECT rolsuper OR rolcreatedb OR rolcreaterole OR rolreplication OR rolbypassrls FROM pg_roles WHERE rolname = current_user";
        Assert.False(await Database.ReadAsync(connection => connection.ExecuteScalarAsync<bool>(rights), default));

        var login = LoginAt(_primary);
        foreach (
            var wrong in new[]
            {
                login with
                {
                    CaCertificate = NewSecrets().CaCertificate,
                },
                login with
                {
                    Password = "wrong",
                },
            }
        )
        {
            var error = await Assert.ThrowsAsync<HoldfastException>(() =>
                OpenAsync(1, HistoryConnection.OptionsOf(wrong))
            );
            Assert.Equal("repository.down", error.Code);
        }

        await _primary.QueryAsync($"COMMENT ON ROLE {HistoryLogin.Account} IS NULL");
        Assert.Equal("history.account-taken", (await Assert.ThrowsAsync<HoldfastException>(CreateAccountAsync)).Code);
    }

    // Replication rule 7: a cancelled commit wait reports success, and its rows are lost at the failover.
    [Fact]
    [Slow]
    public async Task A_commit_without_a_standby_is_an_outage_and_a_failover_loses_nothing()
    {
        using var standby = await _primary.StartStandbyAsync("b");
        await _primary.QueryAsync("ALTER SYSTEM SET synchronous_standby_names = 'b'");
        await _primary.QueryAsync("SELECT pg_reload_conf()");
        await Wait.ForDataAsync(async () =>
            await _primary.QueryAsync("SELECT sync_state FROM pg_stat_replication") is "sync"
        );
        Say(100);
        await CollectAsync();

        standby.Kill();
        Say(100);
        var blocked = await Assert.ThrowsAsync<HoldfastException>(CollectAsync);
        Assert.Contains("not confirmed", blocked.Message, StringComparison.Ordinal);

        _primary.Kill();
        await standby.StartAsync();
        await standby.PromoteAsync();
        await Database.UseAsync(HistoryConnection.OptionsOf(LoginAt(standby, _primary)));
        await Database.OpenAsync(default);
        Assert.Equal(100, (await EventsAsync()).Count);
        await CollectAsync();
        await AssertAllOnceAsync();
    }

    [Fact]
    public async Task A_request_to_a_silent_server_ends_when_the_database_is_replaced()
    {
        var silence = new TaskCompletionSource<bool>();
        var request = Database.ReadAsync(_ => silence.Task, default);

        await Database.UseAsync(RepositoryOptions.Unresolved("db", "It has no primary"));

        var error = await Assert.ThrowsAsync<HoldfastException>(() => request.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal("repository.down", error.Code);
        await Assert.ThrowsAsync<HoldfastException>(() => Database.OpenAsync(default));
        Assert.Equal("The database role db is unavailable: It has no primary.", Database.State.Reason);
        silence.SetResult(true);
    }

    private static DatabaseSecrets NewSecrets() =>
        DatabaseSecrets.Generate(new RoleName("db"), TimeProvider.System.GetUtcNow());

    private HistoryLogin LoginAt(params PostgresServer[] servers) =>
        new(
            [.. servers.Select(server => $"127.0.0.1:{server.Port}")],
            HistoryAccount.PasswordOf(_secrets),
            _secrets.CaCertificate,
            true
        );

    private async Task CreateAccountAsync()
    {
        await using var admin = new NpgsqlConnection(
            $"Host=127.0.0.1;Port={_primary.Port};Username=postgres;Pooling=false"
        );
        await admin.OpenAsync();
        await HistoryAccount.CreateAsync(admin, HistoryAccount.PasswordOf(_secrets), default);
    }

    // The server writes it, so that it belongs to the server's account.
    private async Task WriteServerFileAsync(string name, string text)
    {
        var data = await _primary.QueryAsync("SHOW data_directory");
        await _primary.QueryAsync($"COPY (SELECT unnest(string_to_array('{text}', E'\\n'))) TO '{data}/{name}'");
    }
}
