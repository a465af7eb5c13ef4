using System.Collections.Frozen;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>Which server parameters users may set, and which need a restart.</summary>
internal static partial class PostgresParameters
{
    private const int DefaultSuperuserConnections = 3;

    // The parameters with context "postmaster" in versions 13 to 18 that users may set.
    private static readonly FrozenSet<string> ReadAtStart = """
        autovacuum_freeze_max_age autovacuum_max_workers autovacuum_multixact_freeze_max_age autovacuum_worker_slots
        bonjour bonjour_name commit_timestamp_buffers data_sync_retry dynamic_shared_memory_type event_source
        huge_page_size huge_pages ignore_invalid_pages io_max_combine_limit io_max_concurrency io_method jit_provider
        logging_collector max_active_replication_origins max_connections max_files_per_process
        max_locks_per_transaction max_logical_replication_workers max_notify_queue_pages
        max_pred_locks_per_transaction max_prepared_transactions max_replication_slots max_wal_senders
        max_worker_processes min_dynamic_shared_memory multixact_member_buffers multixact_offset_buffers
        notify_buffers old_snapshot_threshold reserved_connections serializable_buffers shared_buffers
        shared_memory_type shared_preload_libraries subtransaction_buffers superuser_reserved_connections
        track_activity_query_size track_commit_timestamp transaction_buffers wal_buffers wal_decode_buffer_size
        wal_level
        """.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);

    private static readonly string[] StandbyFloors =
    [
        "max_connections",
        "max_locks_per_transaction",
        "max_prepared_transactions",
        "max_wal_senders",
        "max_worker_processes",
    ];

    /// <summary>Why a parameter cannot be set, with what to use instead; null if it can.</summary>
    public static string? WhyRefused(string name, string value)
    {
        if (!Name().IsMatch(name))
            return "is not a parameter name; use letters, digits, '_' and '.'.";
        if (value.Any(char.IsControl))
            return "contains a line break or another control character; write it on one line.";
        if (value is ['\'', .., '\''])
            return "is in postgresql.conf quotes; remove them, because Holdfast quotes the value.";

        name = name.ToLowerInvariant();
        return Alternative(name) is { } alternative
            ? $"is managed by Holdfast; {alternative}."
            : WhyUnsafe(name, value.Trim().ToLowerInvariant());
    }

    /// <summary>Why no server would start with this <c>max_connections</c>; null if one would, or it is not set.</summary>
    public static string? WhyTooFewConnections(IReadOnlyDictionary<string, string> parameters)
    {
        var reserved =
            (Number(parameters, "superuser_reserved_connections") ?? DefaultSuperuserConnections)
            + (long)(Number(parameters, "reserved_connections") ?? 0);
        return Number(parameters, "max_connections") is { } limit && limit <= reserved
            ? $"is {limit}; it must exceed the {reserved} reserved connections."
            : null;
    }

    /// <summary>The parameters that differ and take effect only at a restart. Extensions' parameters are not known.</summary>
    public static IReadOnlyList<string> NeedingRestart(
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after
    ) =>
        [
            .. before
                .Keys.Union(after.Keys)
                .Where(name => ReadAtStart.Contains(name))
                .Where(name => before.GetValueOrDefault(name) != after.GetValueOrDefault(name))
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>The limits that were lowered or removed. No standby may have them lower than its primary.</summary>
    public static IEnumerable<string> LoweredLimits(
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after
    ) => StandbyFloors.Where(name => Number(before, name) is { } old && !(Number(after, name) >= old));

    /// <summary>The value of a parameter; null if it is not set to a whole number.</summary>
    public static int? Number(IReadOnlyDictionary<string, string> parameters, string name) =>
        int.TryParse(parameters.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var value) ? value : null;

    private static string? Alternative(string name) =>
        name switch
        {
            "port" => $"use the key '{PostgresKeys.Port}'",
            "data_directory" => $"use the key '{PostgresKeys.Data}'",
            "hba_file" or "listen_addresses" => $"restrict clients with the key '{PostgresKeys.PgHba}'",
            "max_slot_wal_keep_size" => $"use the key '{PostgresKeys.MaxSlotWal}'",
            "synchronous_standby_names" =>
                $"use the keys '{PostgresKeys.Replication}' and '{PostgresKeys.SynchronousStandbys}'",
            "archive_mode" or "archive_command" or "archive_library" or "restore_command" =>
                "archive WAL with a database backup job for this role",
            "config_file" or "include" or "include_dir" or "include_if_exists" =>
                $"list each setting under '{PostgresKeys.Parameters}'",
            "recovery_min_apply_delay" => $"use the key '{PostgresKeys.ApplyDelay}'",
            "restart_after_crash" => "use the role's key 'restarts'",
            _ when name.StartsWith("recovery_target", StringComparison.Ordinal) =>
                $"use the key '{PostgresKeys.Restore}'",
            "cluster_name"
            or "external_pid_file"
            or "hot_standby"
            or "ident_file"
            or "primary_conninfo"
            or "primary_slot_name"
            or "promote_trigger_file"
            or "ssl"
            or "ssl_cert_file"
            or "ssl_key_file"
            or "unix_socket_directories"
            or "unix_socket_group"
            or "unix_socket_permissions"
            or "wal_log_hints" => "remove it",
            _ => null,
        };

    private static string? WhyUnsafe(string name, string value) =>
        name switch
        {
            "wal_level" when value == "minimal" =>
                "cannot be minimal, which has no replication; use replica or logical.",
            "max_wal_senders" when value == "0" => "cannot be 0, which has no replication.",
            "fsync" or "full_page_writes" when IsOff(value) =>
                "cannot be off: failover and pg_rewind rely on it after a crash.",

            // Replication rule 7.
            "synchronous_commit" when value == "local" || value == "remote_write" || IsOff(value) =>
                $"cannot be {value}, because a failover could lose commits; use '{PostgresKeys.Replication}: "
                    + "asynchronous', or set it for single transactions.",
            _ => null,
        };

    // PostgreSQL accepts every unambiguous prefix of a boolean.
    private static bool IsOff(string value) =>
        value is "0" or "n" or "no" or "of" or "off"
        || (value.Length > 0 && "false".StartsWith(value, StringComparison.Ordinal));

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]*(\.[A-Za-z_][A-Za-z0-9_]*)?\z")]
    private static partial Regex Name();
}
