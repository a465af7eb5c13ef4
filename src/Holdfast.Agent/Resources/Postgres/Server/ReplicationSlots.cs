using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Keeps the other members' replication slots (replication rule 12).</summary>
internal static class ReplicationSlots
{
    private const string List = """
        SELECT slot_name::text, active, (restart_lsn - '0/0')::int8, wal_status IS NOT DISTINCT FROM 'lost'
        FROM pg_replication_slots WHERE slot_type = 'physical' AND starts_with(slot_name, $1)
        """;

    // A standby cannot advance a slot beyond what it has replayed, and no slot moves back.
    private const string Advance = """
        SELECT pg_replication_slot_advance(slot_name, target)::text FROM pg_replication_slots,
            least($2::pg_lsn, CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END) target
        WHERE slot_name = $1 AND NOT active AND restart_lsn < target
        """;

    public static async Task KeepAsync(
        LocalConnection connection,
        IReadOnlyDictionary<NodeName, long?> members,
        CancellationToken cancellationToken
    )
    {
        var missing = members.ToDictionary(member => MemberNames.Slot(member.Key), member => member.Value);
        var slots = await connection.QueryAsync(
            List,
            [MemberNames.SlotPrefix],
            row =>
                (
                    Name: row.GetString(0),
                    IsActive: row.GetBoolean(1),
                    Lsn: row.IsDBNull(2) || row.GetBoolean(3) ? (long?)null : row.GetInt64(2)
                ),
            cancellationToken
        );
        foreach (var (name, isActive, lsn) in slots)
        {
            if (isActive)
            {
                missing.Remove(name);
            }
            else if (lsn is null || !missing.Remove(name, out var wanted))
            {
                await connection.ExecuteAsync(
                    "SELECT pg_drop_replication_slot($1::name)::text",
                    [name],
                    cancellationToken
                );
            }
            else if (wanted > lsn)
            {
                var target = Lsn.Of(wanted.Value).ToString();
                await connection.ExecuteAsync(Advance, [name, target], cancellationToken);
            }
        }

        foreach (var name in missing.Keys)
        {
            const string Create = "SELECT pg_create_physical_replication_slot($1::name, true)::text";
            await connection.ExecuteAsync(Create, [name], cancellationToken);
        }
    }
}
