using System.Globalization;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Renders a server's command line and <c>postgresql.conf</c>.</summary>
internal sealed class ServerSettings(PostgresServerOptions options, RuntimeFiles files, LocalSessions sessions)
{
    /// <summary>The setting that tells which version of the files a server has loaded.</summary>
    public const string DigestSetting = "holdfast.configuration";

    public const string ApplyDelay = "recovery_min_apply_delay";

    // Commits wait only once the checkpointer has seen some list, and a busy one looks late. A standby therefore always
    // has a list, so that the first commit after its promotion waits (replication rule 6). This one matches nobody.
    private const string NoStandby = "\"holdfast:-\"";

    private const string MemberTimeout = "5s";

    /// <summary>Gets settings that no file may hold, because they could end recovery without a warrant.</summary>
    public static string[] Forbidden { get; } =
    [
        "promote_trigger_file",
        "recovery_target",
        "recovery_target_lsn",
        "recovery_target_name",
        "recovery_target_time",
        "recovery_target_xid",
    ];

    /// <summary>Gets the settings of the command line, which neither a file nor <c>ALTER SYSTEM</c> overrides.</summary>
    public IReadOnlyDictionary<string, string> Fixed { get; } =
        new Dictionary<string, string>
        {
            ["config_file"] = files.PathOf(RuntimeFiles.Settings),
            ["hba_file"] = files.PathOf(RuntimeFiles.Hba),
            ["ident_file"] = files.PathOf(RuntimeFiles.Ident),
            ["data_directory"] = options.DataDirectory,
            ["port"] = options.Port.ToString(CultureInfo.InvariantCulture),
            ["listen_addresses"] = options.ListenAddresses,
            ["ssl"] = "on",
            ["ssl_cert_file"] = files.PathOf(RuntimeFiles.Certificate),
            ["ssl_key_file"] = files.PathOf(RuntimeFiles.Key),
            ["hot_standby"] = "on",
            ["restart_after_crash"] = "off",
            ["fsync"] = "on",
            ["full_page_writes"] = "on",
            ["wal_log_hints"] = "on",
            ["recovery_target_timeline"] = "latest",
            ["recovery_target_action"] = "pause",
            [ApplyDelay] = "0",
        };

    public static string Lines(IReadOnlyDictionary<string, string> settings) =>
        string.Join(
            '\n',
            settings.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => Line(pair.Key, pair.Value))
        );

    public static string Line(string name, string value) =>
        $"{name} = '{value.Replace(@"\", @"\\").Replace("'", "''").Replace("\n", @"\n").Replace("\r", @"\r")}'";

    /// <summary>The settings that the data directory's <c>postgresql.conf</c> and the user's parameters may override.</summary>
    /// <param name="isIdle">Whether a standby has had nothing to stream from for a while. Every retry is logged.</param>
    public static string Defaults(bool isStandby, bool isIdle, Upstream? upstream)
    {
        var retry =
            !isIdle ? "100ms"
            : upstream is null ? "5s"
            : "1s";

        // On a primary, these would apply to the user's subscriptions.
        string[] receiver =
        [
            Line("wal_receiver_timeout", MemberTimeout),
            Line("wal_receiver_status_interval", "1s"),
            Line("wal_retrieve_retry_interval", retry),
        ];
        return string.Join('\n', (isStandby ? receiver : []).Prepend(Line("wal_keep_size", "256MB")));
    }

    /// <summary>The server's options. A delayed standby takes its delay from the file, so that a reload can change it.</summary>
    public IEnumerable<string> CommandLine(ServerConfiguration configuration) =>
        Fixed
            .Where(setting => !configuration.Overrides.ContainsKey(setting.Key))
            .SelectMany(setting => new[] { "-c", $"{setting.Key}={setting.Value}" });

    /// <summary>The libpq connection string for another member. Only members have certificates of this CA.</summary>
    public string ConnectionTo(string host, string applicationName, string sessionOptions = "")
    {
        (string Key, string Value)[] parts =
        [
            ("host", host),
            ("port", Fixed["port"]),
            ("user", options.Credentials.ReplicationUser),
            ("passfile", files.PathOf(RuntimeFiles.Passwords)),
            ("sslmode", "verify-ca"),
            ("sslrootcert", files.PathOf(RuntimeFiles.Authority)),
            ("gssencmode", "disable"),
            ("application_name", applicationName),
            ("connect_timeout", "10"),
            ("keepalives_idle", "5"),
            ("keepalives_interval", "2"),
            ("tcp_user_timeout", "15000"),
            ("options", sessionOptions),
        ];
        return string.Join(
            ' ',
            parts.Select(part => $"{part.Key}='{part.Value.Replace(@"\", @"\\").Replace("'", @"\'")}'")
        );
    }

    /// <summary>The settings that follow the user's in the file.</summary>
    /// <param name="parameters">The user's accepted parameters.</param>
    /// <param name="floors">The values below which a hot standby refuses to start.</param>
    /// <param name="problems">Receives each parameter that had to be raised.</param>
    public SortedDictionary<string, string> Managed(
        ServerConfiguration configuration,
        bool isStandby,
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, int> floors,
        List<string> problems
    )
    {
        var upstream = configuration.Upstream;
        var senderTimeout = parameters.GetValueOrDefault("wal_sender_timeout", MemberTimeout).Replace(" ", "");
        var session = PostgresSessionSettings.ForTools(sessions.Major).Append($"wal_sender_timeout={senderTimeout}");

        // The synchronization of slots logs in to a database with the same string.
        var managed = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["primary_conninfo"] = upstream is null
                ? ""
                : ConnectionTo(
                    upstream.Host,
                    MemberNames.Standby(options.Node),
                    PostgresSessionSettings.ToOptions(session)
                ) + $" dbname='{LocalSessions.Home}'",
            ["primary_slot_name"] = MemberNames.Slot(options.Node),
            ["synchronous_standby_names"] =
                isStandby && configuration.SynchronousStandbys.IsEmpty
                    ? NoStandby
                    : MemberNames.SynchronousSetting(configuration.SynchronousStandbys),
            ["synchronous_commit"] = parameters.GetValueOrDefault("synchronous_commit", "on"),
            ["max_slot_wal_keep_size"] = $"{Math.Clamp(configuration.MaxSlotWalBytes >> 20, 1, int.MaxValue)}MB",
            ["restore_command"] = "",
        };
        foreach (var (name, floor) in floors)
        {
            var least = Math.Max(floor, LimitFloors.Least(name));
            var wanted = PostgresParameters.Number(parameters, name);
            if (wanted < (configuration.MayLowerLimits ? LimitFloors.Least(name) : least))
                problems.Add($"The parameter {name} stays at {least}: it cannot be lower. Set at least {least}.");
            managed[name] = Math.Max(wanted ?? 0, least).ToString(CultureInfo.InvariantCulture);
        }

        foreach (var (name, value) in configuration.Managed)
            managed[name] = value;
        return managed;
    }

    /// <summary>The text of <c>postgresql.conf</c>, in which later lines win.</summary>
    public string Render(
        string defaults,
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, string> overrides,
        IReadOnlyDictionary<string, string> managed
    ) =>
        string.Join(
            '\n',
            [
                "# Written by Holdfast. Change the role's 'parameters' instead.",
                defaults,
                Line("include_if_exists", Path.Combine(options.DataDirectory, "postgresql.conf")),
                Lines(parameters),
                Lines(overrides),
                Lines(managed),
                "",
            ]
        );
}
