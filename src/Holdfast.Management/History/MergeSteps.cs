using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.History;

/// <summary>How each table with a natural key is merged: a query on the source, and a statement for each of its rows.</summary>
internal static class MergeSteps
{
    public static IReadOnlyList<(string Select, string Write)> Rows { get; } =
    [
        // Before the samples: the collector adds samples only for runs and owners that are new to the database.
        Upsert(
            "operations",
            "job, run, kind, due, started, ended, state, reason, node, attempts, resumed, retried, snapshot, vault, "
                + "figures, policy, thing, provisional",
            OperationsTable.OnConflict
        ),
        Upsert(
            "placements",
            "role, generation, number, node, began, ended, because, outage",
            "ON CONFLICT (role, generation, number) DO UPDATE SET ended = coalesce(placements.ended, excluded.ended)"
        ),
        (
            "SELECT DISTINCT role FROM placements",
            """
            UPDATE placements SET followed = (
                SELECT later.began FROM placements later
                WHERE later.role = placements.role
                    AND (later.generation, later.number) > (placements.generation, placements.number)
                ORDER BY later.generation, later.number LIMIT 1)
            WHERE role = @role
            """
        ),
        // A point is a sum without its parts, and both databases usually counted the same journal entries.
        Upsert(
            "samples",
            "chart, step, subject, at, count, total, largest",
            """
            ON CONFLICT (chart, step, subject, at) DO UPDATE SET
                count = CASE WHEN excluded.count > samples.count THEN excluded.count ELSE samples.count END,
                total = CASE WHEN excluded.count > samples.count THEN excluded.total ELSE samples.total END,
                largest = CASE WHEN excluded.largest > samples.largest THEN excluded.largest ELSE samples.largest END
            """
        ),
        // The databases may have counted different parts of an hour or a day. The finer points then add up to more.
        .. SamplesTable.Steps.Zip(SamplesTable.Steps.Skip(1), (finer, step) => RollUp(finer.Seconds, step.Seconds)),
        Upsert(
            "alerts",
            "id, rule, severity, subject, sentence, because, hint, opened, last, count, state, flapping, "
                + "acknowledged_by, comment, closed, outcome",
            $"{AlertsTable.OnConflict} {AlertsTable.IfNewer}"
        ),
        (
            "SELECT alert, at, state, who, note FROM alert_changes ORDER BY key",
            """
            INSERT INTO alert_changes (alert, at, state, who, note) SELECT @alert, @at, @state, @who, @note
            WHERE NOT EXISTS (SELECT 1 FROM alert_changes WHERE alert = @alert AND at = @at AND state = @state)
            """
        ),
        Upsert(
            "vaults",
            "vault, seen",
            "ON CONFLICT (vault) DO UPDATE SET seen = excluded.seen WHERE excluded.seen > vaults.seen"
        ),
        // A snapshot that a later listing of its vault lacks was forgotten, and must not return.
        (
            $"SELECT {SnapshotColumns} FROM snapshots ORDER BY key",
            $"""
            INSERT INTO snapshots ({SnapshotColumns}) SELECT {ParametersOf(SnapshotColumns)}
            WHERE NOT EXISTS (SELECT 1 FROM vaults WHERE vault = @vault AND listed >= @taken)
                OR EXISTS (SELECT 1 FROM snapshots WHERE vault = @vault AND id = @id)
            ON CONFLICT (vault, id) DO UPDATE SET
                type = coalesce(snapshots.type, excluded.type),
                node = coalesce(snapshots.node, excluded.node),
                delta_bytes = coalesce(snapshots.delta_bytes, excluded.delta_bytes),
                used_bytes = coalesce(snapshots.used_bytes, excluded.used_bytes),
                operation = coalesce(snapshots.operation, excluded.operation),
                thing = coalesce(snapshots.thing, excluded.thing),
                facts = coalesce(snapshots.facts, excluded.facts),
                shared_volumes = CASE snapshots.shared_volumes
                    WHEN '[]' THEN excluded.shared_volumes ELSE snapshots.shared_volumes END
            """
        ),
        (
            "SELECT vault, listed FROM vaults WHERE listed IS NOT NULL",
            "UPDATE vaults SET listed = @listed WHERE vault = @vault AND listed IS NULL"
        ),
        ("SELECT vault FROM vaults", VaultsTable.Recount),
        Upsert(
            "proofs",
            "vault, id, state, at",
            "ON CONFLICT (vault, id) DO UPDATE SET state = excluded.state, at = excluded.at WHERE proofs.at < excluded.at"
        ),
        Upsert("screenshots", "operation, vault, snapshot, at, png", "ON CONFLICT (operation) DO NOTHING"),
        Upsert(
            "machines",
            "node, seen, volumes, shared",
            """
            ON CONFLICT (node) DO UPDATE SET seen = excluded.seen, volumes = excluded.volumes, shared = excluded.shared
            WHERE excluded.seen > machines.seen
            """
        ),
        Upsert("idempotency", "key, fingerprint, at, status, content_type, body", "ON CONFLICT (key) DO NOTHING"),
    ];

    /// <summary>Gets the steps that claim that all rows are present. Until then, the journals can still deliver them.</summary>
    public static IReadOnlyList<(string Select, string Write)> Progress { get; } =
    [
        Upsert(
            "positions",
            "node, journal, number, at",
            """
            ON CONFLICT (node) DO UPDATE SET number = excluded.number, at = excluded.at
            WHERE excluded.journal = positions.journal AND excluded.number > positions.number
            """
        ),
        ("SELECT node, path, version, epoch, at FROM imports", $"{ImportsTable.Upsert} WHERE excluded.at > imports.at"),
    ];

    private static string SnapshotColumns =>
        "vault, id, original, status, name, type, delta_bytes, used_bytes, shared_volumes, taken, host, node, paths, "
        + "tags, operation, thing, facts";

    private static (string, string) Upsert(string table, string columns, string onConflict) =>
        (
            $"SELECT {columns} FROM {table}",
            $"INSERT INTO {table} ({columns}) VALUES ({ParametersOf(columns)}) {onConflict}"
        );

    private static (string, string) RollUp(long finer, long step)
    {
        var parts = FormattableString.Invariant(
            $"""
            FROM samples part WHERE part.chart = @chart AND part.step = {finer} AND part.subject = @subject
                AND part.at >= @at AND part.at < @at + {step * 1000}
            """
        );
        return (
            FormattableString.Invariant($"SELECT chart, step, subject, at FROM samples WHERE step = {step}"),
            $"""
            UPDATE samples SET (count, total) = (SELECT sum(part.count), sum(part.total) {parts})
            WHERE chart = @chart AND step = @step AND subject = @subject AND at = @at
                AND count < (SELECT sum(part.count) {parts})
            """
        );
    }

    private static string ParametersOf(string columns) =>
        string.Join(", ", columns.Split(", ").Select(name => $"@{name}"));
}
