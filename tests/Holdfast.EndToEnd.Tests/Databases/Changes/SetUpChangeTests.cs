using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Changes;

[Tier(Tier.Lab), Area(Area.PostgresOperations)]
public sealed class SetUpChangeTests(FourDatabaseNodes lab) : IClassFixture<FourDatabaseNodes>
{
    private const string Count = "SELECT count(*) FROM t";

    [DatabaseFact]
    public async Task Members_that_left_serve_only_by_force_and_then_overwrite_no_newer_member()
    {
        await using var admin = new DatabaseAdministrator(lab, "moved");
        var (database, a, b, c, d) = (admin.Database, lab["a"], lab["b"], lab["c"], lab["d"]);
        Assert.Contains(
            "It is new and empty.",
            await database.CommandAsync(admin.Create([a, b])),
            StringComparison.Ordinal
        );
        await database.SqlAsync("CREATE TABLE t AS SELECT generate_series(1, 10)");
        await admin.SetMembersAsync(a, b, c, d);
        await admin.SettledAsync();
        await admin.MoveAsync(c);
        await admin.SetMembersAsync(c, d);
        await admin.SettledAsync();
        await database.SqlAsync("INSERT INTO t SELECT generate_series(11, 100)");
        await admin.DeleteAsync();

        var elsewhere = await database.CommandAsync(
            admin.Create([c, d], "--data", "/var/lib/postgresql/new", "--dry-run")
        );
        Assert.Contains("starts empty", elsewhere, StringComparison.Ordinal);
        var refusal = await database.RefusedAsync(admin.Create([a, b]));
        Assert.Contains($"{database.DataDirectory} on node c", refusal, StringComparison.Ordinal);
        Assert.Contains("holdfast database promote moved --node a --force", refusal, StringComparison.Ordinal);
        Assert.False((await database.StatusAsync()).Flag("acceptsWrites"));

        await admin.ForceAsync(a);
        await database.UntilSqlAsync(Count, "10");
        await admin.SetMembersAsync(a, b, c);
        await database.UntilListedAsync("problems", "holdfast database reinit moved --node c");
        await Safety.CheckAsync(async () => Assert.Equal("100", await admin.LocalSqlAsync(c, Count)));

        await admin.ReinitAsync(c);
        await database.UntilSqlAsync(Count, "10", c);
    }

    [DatabaseFact]
    public async Task A_restart_applies_a_parameter_whose_obstacle_is_gone()
    {
        await using var admin = new DatabaseAdministrator(lab, "rejected");
        var database = admin.Database;
        await database.CommandAsync(admin.Create([lab["a"], lab["b"]], "--parameter", "wal_level=logical"));
        var former = await admin.SettledAsync();
        await database.SqlAsync("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
        await admin.SetAsync("--reset-parameter", "wal_level");
        await database.UntilListedAsync("problems", "run: holdfast database restart rejected");
        await database.UntilSqlAsync(
            "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE slot_type = 'logical'",
            "0",
            former
        );

        await database.CommandAsync("database", "restart", "rejected");

        await database.UntilSqlAsync("SHOW wal_level", "replica", former);
        await admin.SettledAsync();
    }

    [DatabaseFact]
    public async Task A_low_limit_that_is_reset_or_omitted_leaves_the_database_healthy()
    {
        await using var admin = new DatabaseAdministrator(lab, "limited");
        var database = admin.Database;
        await database.CommandAsync(admin.Create([lab["a"], lab["b"]], "--parameter", "max_connections=50"));

        await admin.SetAsync("--reset-parameter", "max_connections", "--parameter", "work_mem=5MB");

        foreach (var member in admin.Members)
            await database.UntilSqlAsync("SHOW work_mem", "5MB", member);
        await admin.SettledAsync();
        await admin.DeleteAsync();
        var created = await database.CommandAsync(admin.Create([lab["a"], lab["b"]], "--timeout", "45s"));
        Assert.Contains("It has the data that its members already held.", created, StringComparison.Ordinal);
    }
}
