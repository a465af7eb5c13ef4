using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>Change data capture on a version without failover slots.</summary>
[Tier(Tier.Lab), Area(Area.PostgresOperations)]
public sealed class LogicalClientTests(ThreeDatabaseNodes lab)
    : SharedDatabaseTests(lab, "parameters: { wal_level: logical }")
{
    [DatabaseFact]
    public async Task A_stalled_client_does_not_spoil_a_switchover_and_its_slot_is_dropped()
    {
        await Database.SqlAsync("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");

        // Under a shell, because nsenter would stop with its child and never reap it.
        Database.StartClient(
            null,
            "sh",
            "-c",
            "pg_recvlogical -d postgres -S feed --start --no-loop -f /dev/null; true"
        );
        await Database.UntilSqlAsync("SELECT active FROM pg_replication_slots WHERE slot_name = 'feed'", "t");
        await Database.UntilListedAsync("warnings", "feed will not survive");
        var client = Assert.Single(Lab.Lab.Client.Find(words => words.Contains("--start")));
        Lab.Lab.Client.Send(client, Signal.Stop);

        // Enough to fill the socket, so that the sender cannot even say goodbye.
        await Database.SqlAsync("CREATE TABLE bulk AS SELECT repeat('x', 1000000) FROM generate_series(1, 30)");
        var moved = await MoveAsync(await Database.SynchronousAsync());

        Lab.Lab.Client.Send(client, Signal.Kill);
        Assert.DoesNotContain("crashed", moved, StringComparison.Ordinal);
        Assert.Equal("switchover", (await Database.StatusAsync()).LastPromotion().Text("kind"));
        await Database.UntilEventAsync(Primary, "held up the shutdown");
        await Database.UntilEventAsync(Primary, "dropped the logical slot feed");
    }

    [DatabaseFact]
    public async Task A_slot_does_not_turn_a_rewind_into_a_clone()
    {
        await Database.SqlAsync("SELECT pg_create_logical_replication_slot('idle', 'test_decoding')");

        await Database.PowerOffDivergedAsync(Primary);
        await Primary.PowerOnAsync();

        await Database.UntilEventAsync(Primary, "was rewound");
    }
}
