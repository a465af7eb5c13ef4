namespace Holdfast.Linux.Processes;

/// <summary>
/// The settings that Holdfast's PostgreSQL sessions depend on. Sent at login, they override the configuration files,
/// <c>ALTER SYSTEM</c>, and the settings of the database and the account.
/// </summary>
public static class PostgresSessionSettings
{
    private static readonly string[] Transactions =
    [
        "default_transaction_isolation=read committed",
        "default_transaction_read_only=off",
        "statement_timeout=0",
        "lock_timeout=0",
        "idle_in_transaction_session_timeout=0",
        "role=none",
    ];

    private static readonly string[] Syntax =
    [
        "search_path=pg_catalog",
        "client_encoding=UTF8",
        "standard_conforming_strings=on",
        "datestyle=ISO,YMD",
        "intervalstyle=postgres",
        "bytea_output=hex",
        "array_nulls=on",
        "transform_null_equals=off",
        "client_min_messages=warning",
        "local_preload_libraries=",
        "exit_on_error=off",
        "jit=off",
    ];

    private static readonly string[] Privileged =
    [
        "session_preload_libraries=",
        "log_statement=none",
        "log_min_duration_statement=-1",
    ];

    /// <summary>The settings for PostgreSQL's own tools, which choose their encoding and search path themselves.</summary>
    /// <param name="major">The server's version; null if it is unknown. A server refuses a setting that it lacks.</param>
    public static IEnumerable<string> ForTools(int? major) =>
        [.. Transactions, .. Since(14, major, "idle_session_timeout=0"), .. Since(17, major, "transaction_timeout=0")];

    /// <summary>The settings for Holdfast's queries.</summary>
    public static IEnumerable<string> ForQueries(int? major) => [.. ForTools(major), .. Syntax];

    /// <summary>Like <see cref="ForQueries"/>, with those that only a superuser may set.</summary>
    public static IEnumerable<string> ForSuperuser(int? major) =>
        [.. ForQueries(major), .. Privileged, .. Since(17, major, "event_triggers=off")];

    /// <summary>Settings as the value of libpq's <c>options</c> or of <c>PGOPTIONS</c>.</summary>
    public static string ToOptions(IEnumerable<string> settings) =>
        string.Join(' ', settings.Select(setting => $"-c {setting.Replace(" ", @"\ ", StringComparison.Ordinal)}"));

    /// <summary>Settings as a part of a libpq connection string.</summary>
    public static string ToConnectionString(IEnumerable<string> settings) =>
        $"options='{ToOptions(settings).Replace(@"\", @"\\", StringComparison.Ordinal)}'";

    private static string[] Since(int first, int? major, string setting) => major >= first ? [setting] : [];
}
