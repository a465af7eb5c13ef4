using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

[Tier(Tier.Lab), Area(Area.Postgres)]
public sealed class MajorUpgradeTests(ThreeDatabaseNodes lab)
    : SharedDatabaseTests(lab, "parameters: { max_connections: 120 }")
{
    private const string Vault = "--vault /opt/beats/vault --password-file /opt/beats/key";
    private const string Major = "SELECT current_setting('server_version_num')::int / 10000";
    private static readonly string[] Upgrade =
    [
        "database",
        "upgrade",
        "orders",
        "--bin",
        NewPostgresFactAttribute.Bin,
        "--yes",
    ];

    [NewPostgresFact]
    public async Task An_upgrade_checks_first_rebuilds_the_standbys_begins_a_backup_chain_and_can_be_rolled_back()
    {
        await Primary.ShellAsync($"echo secret >/opt/beats/key; holdfast vault init {Vault}");
        await Lab.Cluster.ApplyAsync(
            Primary,
            $"{ReplicatedBackupTests.Job("base", "incremental")}\n---\n{ReplicatedBackupTests.Job("wal", "log")}"
        );
        await Database.CommandAsync("job", "run", "base", "--wait");
        var (old, started) = (
            await Database.SqlAsync(Major),
            await Database.SqlAsync("SELECT pg_postmaster_start_time()")
        );

        await Database.SqlAsync("CREATE TABLE calls (target regproc)");
        Assert.Contains("public.calls.target", await Database.RefusedAsync(Upgrade), StringComparison.Ordinal);
        await Database.SqlAsync("DROP TABLE calls; CREATE UNLOGGED TABLE staging AS SELECT 1");
        await Database.CommandAsync([.. Upgrade, "--dry-run"]);
        Assert.Equal(started, await Database.SqlAsync("SELECT pg_postmaster_start_time()"));

        await Database.CommandAsync(Upgrade);

        await AllRunAsync("18");
        Assert.Equal(
            "1|120",
            await Database.SqlAsync("SELECT count(*), current_setting('max_connections') FROM staging")
        );
        await Database.SqlAsync("CREATE TABLE later AS SELECT 1");
        await Database.UntilEventAsync(Primary, "Job base was started");
        await Lab.UntilAsync(
            async () => (await Lab.Cluster.TryCommandAsync(Primary, "job", "run", "wal", "--wait")).ExitCode == 0,
            "the new chain takes WAL"
        );
        await UntilRestoredAsync("18");
        await MoveAsync(await Database.SynchronousAsync());

        string[] rollback = ["database", "upgrade", "orders", "--rollback", "--yes"];
        Assert.Contains("is not stopped", await Database.RefusedAsync(rollback), StringComparison.Ordinal);
        await Database.CommandAsync("role", "stop", "orders", "--wait");
        await Database.CommandAsync(rollback);
        await Database.CommandAsync("role", "start", "orders", "--wait");

        await AllRunAsync(old);
        Assert.Equal("t", await Database.SqlAsync("SELECT to_regclass('later') IS NULL"));
        await Database.UntilListedAsync("warnings", "keeps a copy for PostgreSQL 18");
        await UntilRestoredAsync(old);
    }

    private async Task AllRunAsync(string major)
    {
        await Database.HealthyAsync();
        foreach (var host in Database.Others())
            Assert.Equal(major, await Database.SqlAsync(Major, host));
        await Database.AssertNothingLostAsync();
    }

    private Task<string> UntilRestoredAsync(string major) =>
        Wait.ForValueAsync(
            () =>
                Primary.ShellAsync(
                    $"rm -rf /tmp/restored; holdfast database restore orders --target /tmp/restored {Vault} >/tmp/restore.log 2>&1 "
                        + "&& head -c 2 /tmp/restored/PG_VERSION || cat /tmp/restore.log"
                ),
            version => version == major,
            "the version of the latest backup"
        );
}
