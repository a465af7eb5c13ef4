using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>Change data capture on a version with failover slots.</summary>
[Tier(Tier.Lab), Area(Area.Postgres)]
public sealed class FailoverSlotTests(ThreeDatabaseNodes lab)
    : SharedDatabaseTests(lab, $"bin: {NewPostgresFactAttribute.Bin}, parameters: {{ wal_level: logical }}")
{
    private const string Changes = "/tmp/changes";

    [NewPostgresFact]
    public async Task A_logical_client_misses_no_change_through_a_failover_and_a_switchover()
    {
        await Database.SqlAsync(
            "ALTER ROLE holdfast_admin SET transaction_timeout = 1; ALTER ROLE holdfast_replication SET transaction_timeout = 1"
        );
        await Database.SqlAsync(
            "SELECT pg_create_logical_replication_slot('feed', 'test_decoding', false, false, true)"
        );
        var first = await Database.SqlAsync("SELECT max(id) + 1 FROM orders");
        const string Receive =
            $"{NewPostgresFactAttribute.Bin}/pg_recvlogical -d 'dbname=postgres connect_timeout=2 tcp_user_timeout=3000' -S feed --start --no-loop -F 1 -s 1 -f {Changes}";
        Database.StartClient(null, "sh", "-c", $"while :; do {Receive}; sleep 0.5; done");
        await SynchronizedAsync(Database.Others(Primary));

        // The row that no standby gets must not reach the client either.
        await Database.PowerOffDivergedAsync(Primary);
        await Primary.PowerOnAsync();
        var second = await Database.HealthyAsync();
        await SynchronizedAsync(Database.Others(second));
        await MoveAsync(Primary);
        await Database.WriteAsync();
        await SynchronizedAsync([second]);

        var expected = await Database.SqlAsync(
            $"SELECT string_agg(id::text, ' ' ORDER BY id) FROM orders WHERE id >= {first}"
        );
        await Lab.UntilSafeAsync(
            async () =>
                await Lab.Lab.Client.ShellAsync(
                    $"sed -n 's/.*INSERT: id.integer.://p' {Changes} | sort -nu | xargs echo -n"
                ) == expected,
            $"the client has exactly the rows {expected}"
        );
    }

    private async Task SynchronizedAsync(LabHost[] standbys)
    {
        await Database.WriteAsync();
        foreach (var standby in standbys)
            await Database.UntilSqlAsync(
                "SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_name = 'feed'",
                "t",
                standby
            );
        await Database.HealthyAsync(status => status.GetProperty("warnings").GetArrayLength() == 0);
    }
}
