using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using static Holdfast.EndToEnd.Tests.Databases.ReplicatedBackupTests;

namespace Holdfast.EndToEnd.Tests.Databases;

[Tier(Tier.Lab), Area(Area.Postgres), Slow]
public sealed class RewindTests(ThreeDatabaseNodes lab) : IClassFixture<ThreeDatabaseNodes>
{
    private const string Rewind = "holdfast database rewind orders --yes";
    private const string Days = "SELECT string_agg(day, ' ' ORDER BY day) FROM days";
    private const string Settings =
        "SELECT string_agg(rule::text, ' '), current_setting('shared_buffers') FROM pg_hba_file_rules rule";

    [DatabaseFact]
    public async Task A_rewind_keeps_the_settings_continues_the_backups_and_can_be_undone()
    {
        var (database, a) = (await lab.CreateDatabaseAsync("orders", "a, b, c"), lab["a"]);
        await a.ShellAsync($"echo secret >/opt/beats/key; holdfast vault init {Vault}");
        await lab.Cluster.ApplyAsync(a, $"{Job("base", "full")}\n---\n{Job("wal", "log")}");
        await database.UntilSqlAsync("SELECT current_setting('archive_command') <> ':'", "t");
        await database.CommandAsync("job", "run", "base", "--wait");
        await database.SqlAsync("CREATE TABLE days AS SELECT 'mon' AS day");
        var time = await database.SqlAsync("SELECT to_json(clock_timestamp()) #>> '{}'");
        await database.SqlAsync("INSERT INTO days VALUES ('tue')");
        var abandoned = await database.SqlAsync("SELECT to_json(clock_timestamp()) #>> '{}'");
        await database.SqlAsync("INSERT INTO days VALUES ('thu')");
        var settings = await database.SqlAsync(Settings);

        var started = await database.SqlAsync("SELECT pg_postmaster_start_time()");
        Assert.Contains("target-too-early", await a.ShellAsync($"! {Rewind} --target-time 2001-01-01T00:00:00Z 2>&1"));
        var preview = await a.ShellAsync($"! {Rewind} --dry-run --target-time 2001-01-01T00:00:00Z 2>&1");
        Assert.Contains("target-too-early", preview);
        Assert.Contains("does not cover the target yet", await RunAsync($"{Rewind} --dry-run --target-time {time}"));
        await a.ShellAsync("mv /opt/beats/key /opt/beats/moved");
        Assert.Contains("was not rewound", await a.ShellAsync($"! {Rewind} --dry-run --target-time {time} 2>&1"));
        await a.ShellAsync("mv /opt/beats/moved /opt/beats/key");
        Assert.Equal(started, await database.SqlAsync("SELECT pg_postmaster_start_time()"));

        var output = await RunAsync($"{Rewind} --target-time {time}");
        Assert.Matches(@"rewound to \w+/\w+, 20\d\d-", output);
        await database.SqlAsync("INSERT INTO days VALUES ('wed')");
        foreach (var host in lab.Cluster.Hosts)
            await database.UntilSqlAsync(Days, "mon wed", host);
        Assert.Equal(settings, await database.SqlAsync(Settings));

        await database.SqlAsync("SELECT pg_switch_wal()");
        await database.UntilSqlAsync("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'", "0");
        await database.CommandAsync("job", "run", "wal", "--wait");
        Assert.Equal("mon wed", await RestoreAsync(a, target: "", Days));

        await database.CommandAsync("role", "move", "orders", "--wait");
        await database.HealthyAsync();
        await RunAsync(
            $"{output[output.IndexOf("holdfast database rewind", StringComparison.Ordinal)..].Trim()} --yes"
        );
        Assert.Equal("mon thu tue", await database.SqlAsync(Days));

        await database.HealthyAsync();
        await RunAsync($"{Rewind} --target-time {time}");
        await database.HealthyAsync();
        await RunAsync($"{Rewind} --target-time {abandoned}");
        Assert.Equal("mon tue", await database.SqlAsync(Days));
    }

    private async Task<string> RunAsync(string command)
    {
        var result = await lab["a"].RunAsync(["sh", "-c", $"{command} 2>&1"], TimeSpan.FromMinutes(2));
        Assert.True(result.ExitCode == 0, result.Output);
        return result.Output;
    }
}
