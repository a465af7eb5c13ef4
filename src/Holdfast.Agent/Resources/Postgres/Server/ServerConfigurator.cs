namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Writes a server's configuration files and verifies that it has loaded them.</summary>
internal sealed class ServerConfigurator(
    PostgresServerOptions options,
    RuntimeFiles files,
    SavedState saved,
    ServerSettings settings,
    LocalConnection connection,
    LimitFloors limits
)
{
    private const string IsLoaded = """
        SELECT current_setting($1, true) IS NOT DISTINCT FROM $2 AND NOT EXISTS (SELECT FROM pg_settings
            WHERE sourcefile LIKE '%/postgresql.auto.conf' AND context <> 'postmaster' AND lower(name) = ANY($3))
        """;

    private const string EndClientSessions = """
        SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE backend_type IN ('client backend', 'walsender') AND usename <> $1
            AND NOT (client_port = -1 AND usename IN ($2, $3))
        """;

    private static readonly TimeSpan ReloadLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private readonly ConfigurationReader _reader = new(connection, options.DataDirectory);

    private (string Declared, string[] Valid, string? Problem)? _rules;
    private bool _checkpointerHasList;
    private (Upstream? Upstream, long Since)? _waiting;

    /// <summary>Writes the files for a start, with the gate closed.</summary>
    public void WriteForStart(
        ServerConfiguration configuration,
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, int> present,
        bool isStandby
    )
    {
        var floors = isStandby ? present : LimitFloors.ForPrimary(parameters, present);
        _waiting = null;
        Write(
            configuration,
            ServerSettings.Defaults(isStandby, isIdle: false, configuration.Upstream),
            parameters,
            settings.Managed(configuration, isStandby, parameters, floors, []),
            [],
            ""
        );
        _checkpointerHasList = isStandby || !configuration.SynchronousStandbys.IsEmpty;
    }

    public async Task ApplyAsync(
        ServerConfiguration configuration,
        IReadOnlyDictionary<string, string> parameters,
        List<string> problems,
        CancellationToken cancellationToken
    )
    {
        var state = await _reader.ReadAsync(cancellationToken);
        _checkpointerHasList &= state.SynchronousSetting.Length > 0;
        var floors =
            !configuration.MayLowerLimits ? state.Limits
            : state.IsStandby ? await limits.ForStandbyAsync(parameters, state.Limits, cancellationToken)
            : LimitFloors.ForPrimary(parameters, state.Limits);
        var managed = settings.Managed(configuration, state.IsStandby, parameters, floors, problems);
        string[] owned = [.. managed.Keys, .. ServerSettings.Forbidden, ServerSettings.DigestSetting];
        foreach (var name in state.Altered.Intersect(owned))
        {
            await connection.ExecuteAsync($"ALTER SYSTEM RESET {name}", [], cancellationToken);
            problems.Add($"ALTER SYSTEM SET {name} was undone. {Instead(name)}");
        }

        problems.AddRange(
            state
                .Edited.Intersect(managed.Keys.Except(parameters.Keys))
                .Select(name => $"{name} in {_reader.OwnSettings} has no effect; remove it there. {Instead(name)}")
        );
        problems.AddRange(
            state
                .Altered.Intersect(parameters.Keys.Except(owned))
                .Select(name => $"ALTER SYSTEM overrides the parameter {name} here. Run: ALTER SYSTEM RESET {name}")
        );

        var rules = configuration.AdmitsClients
            ? await ValidRulesAsync(
                AccessRules.ForClients(options, configuration.HbaLines, state.Hba),
                problems,
                cancellationToken
            )
            : [];
        var defaults = ServerSettings.Defaults(state.IsStandby, IsIdle(state, configuration), configuration.Upstream);
        var digest = Write(configuration, defaults, parameters, managed, rules, state.Ident);
        if (digest != state.Digest || state.AlteredInEffect.Intersect(owned).Any())
            await ReloadAsync(digest, owned, cancellationToken);

        // Commits wait only once the checkpointer has seen a list of standbys. It looks before every checkpoint.
        var hasList = state.IsStandby || !configuration.SynchronousStandbys.IsEmpty;
        if (hasList && !_checkpointerHasList && !state.IsStandby)
            await connection.CheckpointAsync(cancellationToken);
        _checkpointerHasList = hasList;

        if (!configuration.AdmitsClients)
        {
            object[] exempt = [options.Credentials.ReplicationUser, options.Credentials.Administrator, options.User];
            await connection.ExecuteAsync(EndClientSessions, exempt, cancellationToken);
        }
    }

    private string Instead(string name) =>
        PostgresParameters.WhyRefused(name, "") is { } refusal
            ? $"It {refusal}"
            : $"Set it in the role's '{PostgresKeys.Parameters}': "
                + $"holdfast database set {options.Role} --parameter {name}=VALUE";

    /// <summary>Whether a standby has not streamed from its present upstream for a while.</summary>
    private bool IsIdle(ConfigurationState state, ServerConfiguration configuration)
    {
        if (state.IsStreaming || _waiting is null || _waiting.Value.Upstream != configuration.Upstream)
            _waiting = (configuration.Upstream, options.Time.GetTimestamp());
        return options.Time.GetElapsedTime(_waiting.Value.Since) >= IdleLimit;
    }

    private string Write(
        ServerConfiguration configuration,
        string defaults,
        IReadOnlyDictionary<string, string> parameters,
        IReadOnlyDictionary<string, string> managed,
        string[] clientRules,
        string ownIdent
    )
    {
        var (text, hba, ident) = (
            settings.Render(defaults, parameters, configuration.Overrides, managed),
            Hba(clientRules),
            AccessRules.Ident(options, ownIdent)
        );
        var digest = MemberNames.Digest(text + hba + ident + configuration.Certificate.CertificatePem);
        files.Write(RuntimeFiles.Key, configuration.Certificate.KeyPem);
        files.Write(RuntimeFiles.Certificate, configuration.Certificate.CertificatePem);
        files.Write(RuntimeFiles.Hba, hba);
        files.Write(RuntimeFiles.Ident, ident);
        files.Write(RuntimeFiles.Settings, text + ServerSettings.Line(ServerSettings.DigestSetting, digest) + "\n");
        return digest;
    }

    private string Hba(string[] clientRules) =>
        string.Join('\n', [.. AccessRules.ForMembers(options), .. clientRules, ""]);

    /// <summary>
    /// The declared rules if all are valid, or else the last valid set, or else those before the first invalid one.
    /// Leaving out only the invalid rule could admit a client that it was meant to reject.
    /// </summary>
    private async Task<string[]> ValidRulesAsync(
        string[] rules,
        List<string> problems,
        CancellationToken cancellationToken
    )
    {
        var declared = string.Join('\n', rules);
        if (_rules?.Declared != declared)
        {
            files.Write(RuntimeFiles.Hba, Hba(rules));
            var errors = await connection.QueryAsync(
                "SELECT line_number, coalesce(error, 'it is invalid') FROM pg_hba_file_rules WHERE type IS NULL OR error IS NOT NULL ORDER BY 1",
                [],
                row => (Index: row.GetInt32(0) - 1 - AccessRules.ForMembers(options).Length, Cause: row.GetString(1)),
                cancellationToken
            );
            if (errors is [var (index, cause), ..])
            {
                // The rule's options are left out, because they may hold an LDAP password.
                var rule = rules.ElementAtOrDefault(index)?.Split('=')[0];
                var problem = $"The pg-hba rules were not applied, because of '{rule}': {cause}";
                _rules = (
                    declared,
                    saved.Read(SavedState.ValidRules)?.Split('\n') ?? rules[..Math.Max(index, 0)],
                    problem
                );
            }
            else
            {
                saved.Write(SavedState.ValidRules, declared);
                _rules = (declared, rules, null);
            }
        }

        if (_rules.Value.Problem is { } known)
            problems.Add(known);
        return _rules.Value.Valid;
    }

    private async Task ReloadAsync(string digest, string[] owned, CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync("SELECT pg_reload_conf()", [], cancellationToken);
        var began = options.Time.GetTimestamp();
        while (
            !await connection.ScalarAsync<bool>(
                IsLoaded,
                [ServerSettings.DigestSetting, digest, owned],
                cancellationToken
            )
        )
        {
            if (options.Time.GetElapsedTime(began) > ReloadLimit)
            {
                const string Errors =
                    "SELECT coalesce(string_agg(format('%s, line %s: %s', sourcefile, sourceline, error), '; '), 'no error is shown') FROM pg_file_settings WHERE error IS NOT NULL";
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "database.reload-failed",
                    $"PostgreSQL on {options.Node} did not load its configuration: "
                        + await connection.ScalarAsync<string>(Errors, [], cancellationToken),
                    "Correct that file."
                );
            }

            await Task.Delay(Pause, options.Time, cancellationToken);
        }
    }
}
