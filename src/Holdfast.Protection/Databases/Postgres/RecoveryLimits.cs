using System.Globalization;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The settings that recovery needs at least as high as on the server that wrote the WAL.</summary>
internal static class RecoveryLimits
{
    /// <summary>Gets them in the order of PostgreSQL's <c>xl_parameter_change</c> record.</summary>
    public static IReadOnlyList<(string Name, string ControlName, int Default)> All { get; } =
    [
        ("max_connections", "max_connections", 100),
        ("max_worker_processes", "max_worker_processes", 8),
        ("max_wal_senders", "max_wal_senders", 10),
        ("max_prepared_transactions", "max_prepared_xacts", 0),
        ("max_locks_per_transaction", "max_locks_per_xact", 64),
    ];

    /// <summary>The higher of the values in the output of <c>pg_controldata</c> and those found in the WAL.</summary>
    public static int[] Combine(string controlData, IReadOnlyList<int> inWal)
    {
        var values = controlData
            .Split('\n')
            .Select(line => line.Split(" setting:", 2))
            .Where(fields => fields.Length == 2)
            .ToDictionary(fields => fields[0], fields => fields[1]);
        return
        [
            .. All.Zip(inWal, (limit, seen) =>
                Math.Max(
                    seen,
                    int.Parse(values.GetValueOrDefault(limit.ControlName, "0"), CultureInfo.InvariantCulture)
                )
            ),
        ];
    }
}
