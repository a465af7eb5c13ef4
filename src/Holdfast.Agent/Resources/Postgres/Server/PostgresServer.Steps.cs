using System.Collections.Immutable;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Postgres.Server;

// The steps that change the data directory. They run in a helper.
public sealed partial class PostgresServer
{
    private static readonly TimeSpan StopBeforeStep = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SpoolLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan SpoolPoll = TimeSpan.FromMilliseconds(100);

    private MemberAnswer? _inspected;

    private string Staging => Path.Combine(_options.DataDirectory, MemberFiles.Staging);

    public async Task<DataDirectory> InspectAsync(CancellationToken cancellationToken) =>
        (_inspected = await StepAsync(Request(DirectoryStep.Inspect), cancellationToken)).Directory!;

    public async Task<DataDirectory> ExpireDivergedWalAsync(
        DateTimeOffset before,
        CancellationToken cancellationToken
    ) => (await StepAsync(Request(DirectoryStep.Expire) with { ExpireBefore = before }, cancellationToken)).Directory!;

    public Task<DataDirectory> InitializeAsync(CancellationToken cancellationToken) =>
        ChangeAsync(Request(DirectoryStep.Initialize), cancellationToken);

    public async Task<DataDirectory> RestoreAsync(
        Func<string, CancellationToken, Task> fill,
        CancellationToken cancellationToken
    )
    {
        await ChangeAsync(Request(DirectoryStep.Stage), cancellationToken);
        await fill(Staging, cancellationToken);
        return await ChangeAsync(Request(DirectoryStep.Initialize) with { IsStaged = true }, cancellationToken);
    }

    public Task<DataDirectory> AdoptAsync(string? configDirectory, CancellationToken cancellationToken) =>
        ChangeAsync(Request(DirectoryStep.Adopt) with { ConfigDirectory = configDirectory }, cancellationToken);

    public async Task<Lineage> CompareAsync(SourceServer source, CancellationToken cancellationToken)
    {
        var lineage = (await StepAsync(Request(DirectoryStep.Compare, source), cancellationToken)).Lineage!.Value;
        _clones.Check(lineage, source);
        return lineage;
    }

    public async Task<DataDirectory> RejoinAsync(SourceServer source, CancellationToken cancellationToken)
    {
        var rewound = await ChangeAsync(Request(DirectoryStep.Rewind, source), cancellationToken);
        return _inspected!.Lineage is Lineage.Follows or Lineage.NeedsRestart
            ? rewound
            : WithEarlierNotes(await CloneAsync(source, cancellationToken), rewound.Notes);
    }

    public async Task<DataDirectory> CloneAsync(SourceServer source, CancellationToken cancellationToken)
    {
        var clone = Request(DirectoryStep.Clone, source);
        if (source.Fill is null)
            return await ChangeAsync(clone, cancellationToken);

        var notes = (await ChangeAsync(Request(DirectoryStep.Stage, source), cancellationToken)).Notes;
        try
        {
            await source.Fill(Staging, cancellationToken);
            return WithEarlierNotes(await ChangeAsync(clone with { IsStaged = true }, cancellationToken), notes);
        }
        catch (HoldfastException failure)
        {
            notes = notes.Add($"The backup could not be used, so {source.Node} was copied: {failure.Message}");
            return WithEarlierNotes(await ChangeAsync(clone, cancellationToken), notes);
        }
    }

    public async Task CheckUpgradeAsync(
        MajorUpgrade upgrade,
        IReadOnlyDictionary<string, string> parameters,
        CancellationToken cancellationToken
    )
    {
        const string Locale = """
            SELECT ARRAY['--encoding=' || pg_encoding_to_char(encoding), '--lc-collate=' || datcollate, '--lc-ctype=' || datctype]
            FROM pg_database WHERE datname = 'template0'
            """;
        var locale = ReadLocaleAsync();
        await AskAsync("be queried", locale);
        var target = TargetOf(upgrade, parameters) with { Locale = await locale };
        await _unit.StepAsync(Request(DirectoryStep.CheckUpgrade) with { Target = target }, cancellationToken);

        async Task<string[]> ReadLocaleAsync()
        {
            await using var session = await _sessions.OpenAsync(mayEvict: false, cancellationToken);
            return (
                await LocalConnection.ReadAsync(
                    session,
                    Locale,
                    [],
                    row => row.GetFieldValue<string[]>(0),
                    cancellationToken
                )
            )[0];
        }
    }

    public async Task<(DataDirectory Directory, UpgradedCopy Copy)> UpgradeAsync(
        MajorUpgrade upgrade,
        IReadOnlyDictionary<string, string> parameters,
        CancellationToken cancellationToken
    )
    {
        var request = Request(DirectoryStep.Upgrade) with { Target = TargetOf(upgrade, parameters) };
        return (await ChangeAsync(request, cancellationToken), _inspected!.Upgraded!);
    }

    public async Task SpoolWalAsync(CancellationToken cancellationToken)
    {
        // Recovery to a time needs a later commit, which must wait for no standby.
        const string Commit =
            "SELECT set_config('synchronous_commit', 'local', true), "
            + "pg_logical_emit_message(true, 'holdfast', ''::text)::text";
        const string Waiting = "SELECT name FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";

        await using var session = await _sessions.OpenAsync(mayEvict: false, cancellationToken);
        await QueryAsync(Commit);
        await QueryAsync("SELECT pg_switch_wal()::text");
        var (pending, begun) = (await QueryAsync(Waiting), _options.Time.GetTimestamp());
        while (pending.Intersect(await QueryAsync(Waiting)).Any())
        {
            if (_options.Time.GetElapsedTime(begun) > SpoolLimit)
                throw ResourceFailure.Of("spool-failed", $"PostgreSQL does not archive its WAL: {LastError()}");
            await Task.Delay(SpoolPoll, _options.Time, cancellationToken);
        }

        async Task<IEnumerable<string>> QueryAsync(string sql) =>
            await LocalConnection.ReadAsync(session, sql, [], row => row.GetString(0), cancellationToken);
    }

    public async Task<UpgradedCopy> RestoreBesideAsync(
        string id,
        Func<string, CancellationToken, Task> fill,
        CancellationToken cancellationToken
    )
    {
        await RunAsync(DirectoryStep.StageRestore);
        try
        {
            var side = _options.DataDirectory + MemberRequest.SideSuffix;
            await fill(Path.Combine(side, MemberRequest.RestorePrefix + id), cancellationToken);
        }
        catch (HoldfastException)
        {
            await RunAsync(DirectoryStep.DiscardRestore);
            throw;
        }

        return (await RunAsync(DirectoryStep.KeepRestore)).Upgraded!;

        Task<MemberAnswer> RunAsync(DirectoryStep step) =>
            _unit.StepAsync(Request(step) with { RestoreId = id }, cancellationToken);
    }

    public async Task<DataDirectory> ExchangeAsync(string? keptCopyId, CancellationToken cancellationToken)
    {
        var moved = await ChangeAsync(
            Request(DirectoryStep.Exchange) with
            {
                KeptCopyId = keptCopyId,
            },
            cancellationToken
        );
        _inspected = null;
        return moved;
    }

    private static UpgradeTarget TargetOf(MajorUpgrade upgrade, IReadOnlyDictionary<string, string> parameters) =>
        new(upgrade.To, upgrade.Bin, ServerSettings.Lines(parameters), [], upgrade.IsDryRun);

    private static DataDirectory WithEarlierNotes(DataDirectory directory, ImmutableArray<string> notes) =>
        directory with
        {
            Notes = notes.AddRange(directory.Notes),
        };

    private async Task<DataDirectory> ChangeAsync(MemberRequest request, CancellationToken cancellationToken)
    {
        await StopAsync(StopBeforeStep, cancellationToken);
        (_inspected, _control, _isStarting) = (null, null, false);
        _parameters.Retry();
        _inspected = await StepAsync(request, cancellationToken);
        if (request.Step is DirectoryStep.Clone)
            _clones.CountClone();
        return _inspected.Directory!;
    }

    /// <summary>The programs and the copy of a directory that may be started.</summary>
    private async Task<(string Bin, string CopyId)> ReadyAsync(CancellationToken cancellationToken)
    {
        if (_inspected?.Directory?.State != DataDirectoryState.Ready)
            await InspectAsync(cancellationToken);
        return _inspected is { Bin: { } bin, Directory: { State: DataDirectoryState.Ready, CopyId: { } copy } }
            ? (bin, copy)
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "database.directory-not-ready",
                _inspected!.Directory!.Problem ?? $"The data directory '{_options.DataDirectory}' is empty."
            );
    }

    private async Task<MemberAnswer> StepAsync(MemberRequest request, CancellationToken cancellationToken)
    {
        // Without its disk the directory looks empty. One that is ready was moved on purpose.
        if (_saved.FindMissingMount() is { } unmounted)
        {
            var found = await _unit.StepAsync(Request(DirectoryStep.Inspect), cancellationToken);
            if (found.Directory!.State is not DataDirectoryState.Ready)
                throw unmounted;
        }

        if (request.Source is not null)
            _files.Prepare();
        var answer = await _unit.StepAsync(request, cancellationToken);
        _saved.Observe(answer.Directory!.State);
        (_sessions.Major, _unit.Bin) = (answer.Directory.Major, answer.Bin);
        return answer;
    }

    private MemberRequest Request(DirectoryStep step, SourceServer? source = null) =>
        new()
        {
            Step = step,
            Cluster = _options.Cluster,
            Role = _options.Role.ToString(),
            Node = _options.Node.Value,
            Data = _options.DataDirectory,
            Bin = _options.BinDirectory,
            Credentials = _options.Credentials,
            Source = source is null
                ? null
                : new(
                    source.Node.Value,
                    // Under the standby's name, pg_basebackup would confirm commits.
                    _settings.ConnectionTo(source.Host, "holdfast copy"),
                    MemberNames.Slot(_options.Node),
                    source.SystemId,
                    source.Timeline,
                    source.DiscardedCopy
                )
                {
                    Major = source.Major,
                    ExplainedTimelines = [.. source.ExplainedTimelines],
                },
        };
}
