namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// Drops the logical slots that a standby still has from its time as the primary. Nothing advances them, so they hold
/// WAL, and they keep the new primary's slots of the same name from being synchronized.
/// </summary>
internal sealed class LeftoverSlots(PostgresServerOptions options, SavedState saved, LocalConnection connection)
{
    private string? _remembered;

    private string Remembered => _remembered ??= saved.Read(SavedState.PrimarySlots) ?? "";

    public void Observe(ServerSample sample)
    {
        var names = sample.Slots.Select(slot => slot.Name);
        var text = string.Join(' ', sample.IsPrimary ? names : names.Intersect(Remembered.Split(' ')));
        if (text != Remembered)
            saved.Write(SavedState.PrimarySlots, _remembered = text);
    }

    public async Task DropAsync(ServerSample standby, CancellationToken cancellationToken)
    {
        foreach (var slot in standby.Slots.Where(slot => slot is { IsActive: false, IsSynchronized: false }))
        {
            // A client or an extension, such as pg_failover_slots, may create its own slots on a standby.
            if (!slot.IsFailover && !Remembered.Split(' ').Contains(slot.Name))
                continue;

            await connection.ExecuteAsync(
                "SELECT pg_drop_replication_slot($1::name)::text",
                [slot.Name],
                cancellationToken
            );
            options.AddEvent(
                "database.slot-dropped",
                $"{options.Node} dropped the logical slot {slot.Name}, which was left from its time as the primary."
            );
        }
    }
}
