using System.Globalization;
using Holdfast.Cluster.Replication;

namespace Holdfast.Contracts.Helpers.Postgres;

/// <summary>The output of <c>pg_controldata</c> in the C locale.</summary>
public sealed class ControlData(string output)
{
    private readonly ILookup<string, string> _fields = output
        .Split('\n')
        .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
        .Where(parts => parts.Length == 2)
        .ToLookup(parts => parts[0], parts => parts[1]);

    /// <summary>Gets the settings that a hot standby may not have lower than its WAL says, with their labels.</summary>
    public static IReadOnlyDictionary<string, string> LimitLabels { get; } =
        new Dictionary<string, string>
        {
            ["max_connections"] = "max_connections setting",
            ["max_worker_processes"] = "max_worker_processes setting",
            ["max_wal_senders"] = "max_wal_senders setting",
            ["max_prepared_transactions"] = "max_prepared_xacts setting",
            ["max_locks_per_transaction"] = "max_locks_per_xact setting",
        };

    public string SystemId => Field("Database system identifier");

    public string State => Field("Database cluster state");

    /// <summary>Gets whether a primary has written its shutdown checkpoint.</summary>
    public bool IsShutDown => State == "shut down";

    public bool IsShutDownInRecovery => State == "shut down in recovery";

    public WalPosition Checkpoint =>
        new(Number("Latest checkpoint's TimeLineID"), Lsn.Parse(Field("Latest checkpoint location")).ToInt64());

    /// <summary>Gets where crash recovery begins.</summary>
    public string RedoLocation => Field("Latest checkpoint's REDO location");

    /// <summary>Gets how far a standby must replay to be consistent; zero on a primary.</summary>
    public WalPosition MinimumRecovery =>
        new(
            Number("Min recovery ending loc's timeline"),
            Lsn.Parse(Field("Minimum recovery ending location")).ToInt64()
        );

    public long SegmentBytes => Number("Bytes per WAL segment");

    public bool HasChecksums => Number("Data page checksum version") > 0;

    public bool HasLogicalWal => Field("wal_level setting") == "logical";

    public Dictionary<string, int> Limits => LimitLabels.ToDictionary(limit => limit.Key, limit => Number(limit.Value));

    private int Number(string label) => int.Parse(Field(label), CultureInfo.InvariantCulture);

    private string Field(string label) =>
        _fields[label].FirstOrDefault()
        ?? throw new HoldfastException(
            ErrorKind.Conflict,
            "database.control-unreadable",
            $"pg_controldata did not print '{label}': {output.TrimEnd().Split('\n')[^1]}",
            "Check the data directory, and that 'bin' names the programs of its version."
        );
}
