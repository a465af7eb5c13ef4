using System.Globalization;
using System.Text;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>A base backup between <c>pg_backup_start</c> and <c>pg_backup_stop</c>.</summary>
/// <remarks>
/// The label and the log from start to stop go into the data folder's own tree: a base can be restored by itself, even with restic, and the server that finds
/// it recovers. A replication slot of the session holds that log until it is read; slot and backup mode end with the session, however it ends.
/// </remarks>
internal sealed class PostgresOnlineBackup : IOnlineBackup
{
    private readonly PostgresOptions _options;
    private readonly string _folder;
    private readonly PsqlSession _session;
    private readonly ServerFacts _server;
    private readonly DateTimeOffset _readFrom;
    private readonly List<string> _warnings = [];
    private TreeBackup? _backup;

    private PostgresOnlineBackup(PostgresOptions options, string folder, PsqlSession session, ServerFacts server, DateTimeOffset readFrom) =>
        (_options, _folder, _session, _server, _readFrom) = (options, folder, session, server, readFrom);

    public static async Task<PostgresOnlineBackup> BeginAsync(PostgresOptions options, string folder, PsqlSession session, CancellationToken cancellationToken)
    {
        var server = await ServerFacts.QueryAsync(session, cancellationToken);
        if (server.IsStandby)
        {
            throw new HoldfastException(ErrorKind.Conflict, "database.is-standby", $"The server of '{options.Name}' is a standby.", "Back up the primary instead.");
        }

        if (MemberDirectory.IsMember(folder)) server = server with { ConfigFiles = new MemberDirectory(folder).ConfigFiles };
        await BackupMode.ReserveWalAsync(session, cancellationToken);
        // Before the checkpoint that this begins with: it ends after every write that is under way, so a file whose time is older has all that was written by then.
        var readFrom = options.Time.GetUtcNow();
        await BackupMode.StartAsync(session, server, "holdfast", cancellationToken);
        return new(options, folder, session, server, readFrom);
    }

    public BackupProgress Progress => _backup?.Meter.Read() ?? new();

    /// <remarks>
    /// Only while the server runs that the base was read from. A machine that lost power may have a page on its disk and not yet the new time of its file, and recovery does not write every such page again.
    /// A loss of power ends the server, so whoever reads everything after each start needs to know nothing of disks, settings and recovery.
    /// </remarks>
    public bool CanBuildOn(DatabaseSnapshot parent) => PostgresBase.Of(parent).ServerStart == _server.Start;

    public async Task<SavedDatabase> SaveAsync(VaultRepository vault, DatabaseSnapshot? parent, Action<FileIssue>? onIssue, CancellationToken cancellationToken)
    {
        var chunker = new Chunker(vault.Config.ChunkerPolynomial);
        IBlobSource before = parent is null ? vault : new QuietFiles(vault, PostgresBase.Of(parent).ReadFrom);
        var sources = Sources();
        var links = new DataLinks(_session.Site, _warnings);
        _backup = new TreeBackup(before, vault, chunker, _options.Time);
        var result = await _backup.RunAsync(
            new BackupRequest { Sources = [.. sources.SelectMany(links.Expand)], Filter = DataFolderFilter.Filter, Parent = parent?.Snapshot.Tree, Zone = TimeZoneInfo.Utc, CountTotals = true, OnIssue = onIssue }, cancellationToken);

        var archiver = await ArchiverStatus.QueryAsync(_session, cancellationToken);
        var stop = await BackupMode.StopAsync(_session, _server, cancellationToken);
        await RequireNoNewTablespaceAsync(cancellationToken);
        var label = BackupLabel.Parse(stop.Label);
        var facts = new PostgresBase
        {
            Timeline = label.Timeline,
            Start = label.Start,
            Stop = stop.Position,
            StopTime = stop.Time,
            ReadFrom = _readFrom,
            ServerStart = _server.Start,
            NextTransaction = stop.NextTransaction,
            SegmentBytes = _server.SegmentBytes,
            Role = _options.Role,
        };
        var log = await SaveLogAsync(vault, facts, cancellationToken);
        var tree = await CompleteAsync(vault, result.Tree, stop.Label, stop.TablespaceMap, log, cancellationToken);
        await vault.FlushAsync(cancellationToken);
        if (!archiver.IsOn) _warnings.Add($"WAL archiving is off ({(MemberDirectory.IsMember(_folder) ? "the role has no job of type log" : "archive_mode")}). Commits after this backup cannot be restored.");
        List<KeyValuePair<string, string>> details =
        [
            .. facts.Format(), new(ArchiveHealth.DataFolderFact, Path.GetFullPath(_folder)),
            .. _server.ConfigFiles.Select(file => KeyValuePair.Create(ConfigBackup.Fact, file)),
        ];
        details.AddRange(new MemberDirectory(_folder).ReadPredecessors().Select(id => KeyValuePair.Create(DatabaseCatalog.ReplacesFact, id)));
        if (MemberDirectory.IsMember(_folder)) details.Add(new(MemberDirectory.TimelineFact, facts.Timeline.ToString(CultureInfo.InvariantCulture)));
        if (_server.Preloaded.Length > 0) details.Add(new(PreloadedLibraries.Fact, _server.Preloaded));
        if (CopyMarker.SourceOf(_folder) is { } original) details.Add(new(CopyMarker.Fact, original));
        if (_session.Site.Container is { } container) details.Add(new(ContainerOrigin.Fact, container.Name));
        if (archiver.Spool is { } named && _session.Site.TryHostPath(named) is { } spool)
            details.Add(new(ArchiveHealth.SpoolFact, spool));
        return new(result with { Tree = tree }, [.. sources.Select(source => source.Path)], details)
        {
            Warnings = _warnings, ArchiveProblem = await archiver.FindProblemAsync(_session, _options.Time, cancellationToken),
        };
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    /// <summary>A base whose own WAL creates a tablespace could only be restored into the source's directory.</summary>
    private async Task RequireNoNewTablespaceAsync(CancellationToken cancellationToken)
    {
        var now = await ServerFacts.QueryAsync(_session, cancellationToken);
        if (!now.Tablespaces.Except(_server.Tablespaces).Any()) return;
        throw new HoldfastException(ErrorKind.Unavailable, "database.incomplete",
            $"A tablespace was created during the backup of '{_options.Name}'.", "No snapshot was saved. Retry the backup.");
    }

    private List<BackupSource> Sources()
    {
        List<BackupSource> sources = [new("/data") { ReadFrom = _folder }];
        foreach (var (id, location) in _server.Tablespaces)
            sources.Add(new($"/tablespace-{id}") { ReadFrom = _session.Site.HostPath(location) });
        if (_session.Site.Container is not null) return sources; // ConfigBackup translates its paths.
        // Distributions keep them elsewhere; recovery does not need them, but people do.
        sources.AddRange(from file in _server.ConfigFiles
                         where !file.StartsWith(_folder.TrimEnd('/') + "/", StringComparison.Ordinal) && File.Exists(file)
                         select new BackupSource("/" + Path.GetFileName(file)) { ReadFrom = file });
        return [.. sources.DistinctBy(source => source.Path)];
    }

    private async Task<BlobId> SaveLogAsync(VaultRepository vault, PostgresBase facts, CancellationToken token)
    {
        var (folder, member) = (Path.Combine(_folder, "pg_wal"), new MemberDirectory(_folder));
        // Histories tell recovery how this timeline came to be; few and tiny.
        var names = facts.OwnSegments.Select(segment => segment.Name(facts.SegmentBytes))
            .Concat(MemberDirectory.IsMember(_folder) ? member.HistoryFilesOf(member.ReadHistory()) : Directory.EnumerateFiles(folder, "*.history").Select(path => Path.GetFileName(path)));
        // The same blobs as in a WAL backup, so that the two copies are stored once and compared by their IDs.
        var paths = names.Select(name => Path.Combine(folder, name));
        foreach (var path in paths.Append(Path.Combine(_folder, "global/pg_control")))
            _session.Site.RequireInside(path);
        var files = await new LogFileWriter(vault, _options.Time).SaveContentAsync(paths, token);
        return (await files.SaveAsync(vault, token)).Id;
    }

    private async Task<BlobId> CompleteAsync(VaultRepository vault, BlobId root, string label, string map, BlobId log, CancellationToken cancellationToken)
    {
        var now = _options.Time.GetUtcNow();
        var like = (await Tree.LoadAsync(vault, root, cancellationToken)).Find("data") ?? throw new InvalidOperationException("The data folder is not in its own backup.");
        var control = await TreeEditor.FileAsync(vault, like, "pg_control", await BackupMode.ReadControlAsync(_folder, cancellationToken), now, cancellationToken);
        List<(string, Node)> additions =
        [
            ("data/global", control),
            ("", await new ConfigBackup(_session.Site, vault, like, now)
                .SaveAsync(_server.ConfigFiles, _warnings, cancellationToken)),
            ("data", await TreeEditor.FileAsync(vault, like, "backup_label", Encoding.UTF8.GetBytes(label), now, cancellationToken)),
            ("data", TreeEditor.Folder(like, "pg_wal", log, now)),
        ];
        if (map.Length > 0) additions.Add(("data", await TreeEditor.FileAsync(vault, like, "tablespace_map", Encoding.UTF8.GetBytes(map), now, cancellationToken)));
        return await TreeEditor.PutAsync(vault, vault, root, additions, cancellationToken);
    }
}
