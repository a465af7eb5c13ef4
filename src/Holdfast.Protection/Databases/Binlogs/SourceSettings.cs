using System.Text.RegularExpressions;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>What a base backup records of its server's settings, and how a restore applies it (ADR 167).</summary>
internal static partial class SourceSettings
{
    public const string ChangeFact = "changed-setting";

    private const string ReplicaFact = "is-replica";
    private const string Prefix = "setting-";
    private const string PluginFact = "plugin";
    private const string BuiltInFact = "built-in-plugin";
    private const string DirectoryFact = "outside-directory";

    // It is empty if the zone was not identified, and missing in the backups of releases that recorded none of this.
    private const string ZoneFact = "time-zone";

    // As in mysqld_safe. The server itself takes its zone only from the environment.
    private const string ZoneOption = "timezone=";

    // Others watch, restrict or replicate what a server does, and a replay needs none of that.
    private const string Plugins = """
        select distinct plugin_library from information_schema.plugins
        where plugin_library is not null and plugin_status = 'ACTIVE'
        and plugin_type in ('STORAGE ENGINE', 'FTPARSER', 'DATA TYPE', 'FUNCTION', 'AUTHENTICATION', 'DAEMON')
        """;

    // MySQL has these built in, but starts without them.
    private const string BuiltInPlugins = """
        select plugin_name from information_schema.plugins
        where plugin_library is null and plugin_status = 'ACTIVE' and load_option = 'ON'
        and plugin_name in ('mysql_native_password', 'FEDERATED')
        """;

    // These change the result of a statement, and are not logged with it. Each server has only some of them.
    private static readonly string[] Unlogged =
    [
        "automatic_sp_privileges",
        "block_encryption_mode",
        "cte_max_recursion_depth",
        "default_regex_flags",
        "default_storage_engine",
        "default_tmp_storage_engine",
        "default_week_format",
        "div_precision_increment",
        "explicit_defaults_for_timestamp",
        "ft_max_word_len",
        "ft_min_word_len",
        "group_concat_max_len",
        "innodb_autoinc_lock_mode",
        "innodb_compression_default",
        "innodb_default_row_format",
        "innodb_file_per_table",
        "innodb_ft_enable_stopword",
        "innodb_ft_max_token_size",
        "innodb_ft_min_token_size",
        "max_heap_table_size",
        "max_recursive_iterations",
        "max_sort_length",
        "max_sp_recursion_depth",
        "mysql56_temporal_format",
        "ngram_token_size",
        "old_mode",
        "plugin_maturity",
        "system_versioning_alter_history",
        "time_zone",
        "windowing_use_high_precision",
    ];

    private static readonly string[] Directories =
    [
        "innodb_log_group_home_dir",
        "innodb_undo_directory",
        "innodb_data_home_dir",
        "aria_log_dir_path",
    ];

    public static async Task<List<KeyValuePair<string, string>>> ReadAsync(
        BinlogEngine engine,
        LiveServer server,
        CancellationToken token
    )
    {
        var zone = await ServerTimeZone.IdentifyAsync(server.Client, engine.Options.Time.GetUtcNow(), token);
        var plugins = await server.Client.QueryAsync(Plugins, token);
        var builtIn = await server.Client.QueryAsync(BuiltInPlugins, token);
        var isReplica = await engine.LosesReplicationAsync(server.Client, token);
        return
        [
            .. isReplica ? [KeyValuePair.Create(ReplicaFact, "yes")] : (KeyValuePair<string, string>[])[],
            .. from name in engine.RecordedSettings.Concat(Unlogged)
            where server.Has(name)
            select KeyValuePair.Create(Prefix + name, server[name]),
            new(ZoneFact, zone ?? ""),
            .. plugins.Select(row => KeyValuePair.Create(PluginFact, row[0])),
            .. builtIn.Select(row => KeyValuePair.Create(BuiltInFact, row[0])),
            .. from name in Directories
            where server[name] != ""
            let path = Path.GetFullPath(server[name], server["datadir"])
            where Path.GetRelativePath(server["datadir"], path) != "."
            select KeyValuePair.Create(DirectoryFact, $"{name}={path}"),
        ];
    }

    /// <summary>Names the settings that differ from those of the base backup, and so from those of a replay.</summary>
    public static async Task<List<string>> FindChangesAsync(
        DatabaseFacts backup,
        LiveServer server,
        DateTimeOffset now,
        CancellationToken token
    )
    {
        var changed = Unlogged.Where(name => backup.Detail(Prefix + name) is { } was && was != server[name]).ToList();
        if (ZoneOf(backup, ReplayOptions.None) is { } zone)
            changed.AddRange(await ServerTimeZone.HasAsync(server.Client, zone, now, token) ? [] : ["the time zone"]);
        return changed;
    }

    /// <summary>The facts with which a log records changes since a base backup.</summary>
    public static IEnumerable<KeyValuePair<string, string>> FormatChanges(
        DatabaseSnapshot backup,
        List<string> names
    ) => names.Select(name => KeyValuePair.Create(ChangeFact, $"{backup.Snapshot.LastingId[..8]} {name}"));

    /// <summary>Returns a warning if the logs record changes since a base backup.</summary>
    public static string? DescribeChanges(DatabaseSnapshot backup, IEnumerable<DatabaseSnapshot> logs) =>
        DescribeChanges([
            .. (
                from change in logs.SelectMany(log => log.Facts.AllDetails(ChangeFact))
                let parts = change.Split(' ', 2)
                where backup.Snapshot.LastingId.StartsWith(parts[0], StringComparison.Ordinal)
                select ControlCharacters.EscapeLine(parts[^1])
            ).Distinct(),
        ]);

    public static string? DescribeChanges(List<string> names) =>
        names.Count == 0
            ? null
            : $"Since the base backup, {string.Join(" and ", names)} changed, so a replay may give other results than "
                + "the server had.";

    /// <summary>Null for the zone of this machine.</summary>
    public static string? ZoneOf(DatabaseFacts backup, ReplayOptions options) =>
        options.ServerOptions.LastOrDefault(IsZone)?[ZoneOption.Length..]
        ?? (backup.Detail(ZoneFact) is { Length: > 0 } zone ? zone : null);

    /// <summary>What a command needs before it to start a server in the source's zone.</summary>
    public static string[] EnvironmentOf(DatabaseFacts backup, ReplayOptions options) =>
        ZoneOf(backup, options) is { } name
        && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
        && !zone.HasSameRules(TimeZoneInfo.Local)
            ? ["env", $"TZ={name}"]
            : [];

    /// <summary>The lines for the option file. A recorded value must add neither another option nor a path.</summary>
    public static IEnumerable<string> OptionsOf(BinlogEngine engine, DatabaseFacts backup, ReplayOptions options) =>
        [
            .. from name in engine.RecordedSettings
            let value = backup.Detail(Prefix + name)
            where value is { Length: > 0 } && PlainValue().IsMatch(value)
            select $"{name}={value}",
            .. from name in Unlogged
            let value = backup.Detail(Prefix + name)
            where value is { Length: > 0 } || (name, value) is ("old_mode", "")
            where PlainValue().IsMatch(name == "time_zone" ? value.Replace('/', '_') : value)
            select $"loose-{(name == "time_zone" ? "default_time_zone" : name)}={value}",
            .. from library in backup.AllDetails(PluginFact)
            where PlainValue().IsMatch(library)
            select "plugin_load_add=" + library,
            .. from plugin in backup.AllDetails(BuiltInFact)
            where plugin is "mysql_native_password" or "FEDERATED"
            select $"loose-{plugin.ToLowerInvariant()}=ON",
            .. options.ServerOptions.Where(option => !IsZone(option)),
        ];

    /// <exception cref="HoldfastException"><c>database.option-invalid</c>, <c>database.time-zone-*</c></exception>
    public static void Validate(DatabaseFacts backup, ReplayOptions options, bool hasLog)
    {
        foreach (var option in options.ServerOptions)
        {
            if (!Option().IsMatch(option))
                throw Invalid(option, "it is not NAME or NAME=VALUE", "Write it as in my.cnf, without leading dashes.");
            if (Filter().IsMatch(option))
                throw Invalid(option, "it could skip changes unnoticed", "Use --skip-gtid or --skip-table.");
            if (option.StartsWith("datadir", StringComparison.Ordinal))
                throw Invalid(option, "the target is the data directory", "Use --target.");
        }

        var needsZone = hasLog || options.ServerOptions.Any(IsZone);
        if (needsZone && ZoneOf(backup, options) is { } zone && !ServerTimeZone.IsInstalled(zone))
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.time-zone-missing",
                $"The replay of '{backup.Name}' needs the time zone '{zone}', which this machine does not have.",
                "Check the name, and install the package tzdata."
            );
    }

    /// <summary>Returns a warning if a replay has to assume something.</summary>
    public static string? DescribeAssumption(DatabaseFacts backup, ReplayOptions options)
    {
        var zone = ZoneOf(backup, options);
        var assumed = $"the time zone {zone ?? $"of this machine ({TimeZoneInfo.Local.Id})"}";
        return backup.Detail(ZoneFact) is null
                ? $"The base backup does not record its server's settings. The replay assumes {assumed}, the default "
                    + "settings and no plugins from option files. Correct that with --server-option."
            : zone is null
                ? $"The source's time zone is unknown. The replay assumes {assumed}. "
                    + $"Correct that with --server-option {ZoneOption}ZONE."
            : null;
    }

    /// <summary>The settings that put files outside the data directory, as <c>NAME=PATH</c>.</summary>
    public static IEnumerable<string> DirectoriesOf(DatabaseFacts backup) => backup.AllDetails(DirectoryFact);

    /// <summary>A replacement that starts with the source's options would find the source's files there.</summary>
    public static IEnumerable<string> DescribeDirectories(DatabaseFacts backup) =>
        from setting in DirectoriesOf(backup)
        select $"The source has {setting}, but those files are restored into the data directory. "
            + "Remove that setting before you start the server, or replace the files there with the restored ones.";

    public static string? DescribeReplication(DatabaseFacts backup) =>
        backup.Detail(ReplicaFact) is null
            ? null
            : "The source was a replica, and its backup lacks the connection to its primary. To replicate again, run "
                + "CHANGE MASTER with master_use_gtid = slave_pos. That position has been restored.";

    private static bool IsZone(string option) => option.StartsWith(ZoneOption, StringComparison.Ordinal);

    private static HoldfastException Invalid(string option, string cause, string hint) =>
        new(ErrorKind.Invalid, "database.option-invalid", $"The server option '{option}' is refused: {cause}.", hint);

    [GeneratedRegex(@"\A[A-Za-z0-9:;_,.+-]*\z")]
    private static partial Regex PlainValue();

    [GeneratedRegex(@"\A[a-z][a-z0-9_.-]*(=[^\p{C}]*)?\z")]
    private static partial Regex Option();

    [GeneratedRegex(@"\A(loose.)?(replicate|sql.(slave|replica).skip|(slave|replica).(skip|exec|ddl|type))")]
    private static partial Regex Filter();
}
