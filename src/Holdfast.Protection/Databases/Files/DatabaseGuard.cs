using Holdfast.Linux.Databases;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>Keeps a file backup from copying a running database as ordinary files (ADR 96).</summary>
/// <remarks>
/// The walk postpones each directory that looks like a part of a database, because it may meet a WAL directory or a
/// tablespace before their data directory. They are read after all other files, one server at a time.
/// </remarks>
internal sealed class DatabaseGuard(BackupRun run, DatabaseGuardOptions options, DateTimeOffset begun)
{
    private static readonly Comparer<string> NameOrder = Comparer<string>.Create(ByteText.Compare);

    private readonly Lock _lock = new();
    private readonly List<(DatabaseDirectoryKind Kind, PostponedDirectory Directory)> _databases = [];
    private readonly List<PostponedDirectory> _parts = [];
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
    private readonly bool _hasVolumeSnapshots = run.Request.Sources.Any(source => source.Instant is not null);
    private readonly long _quietBefore = begun.ToUnixTimeSeconds() - QuietTimes.GrainSeconds;
    private volatile bool _hasOtherFiles;
    private volatile bool _hasOtherChanges;

    public BackupRun Run => run;

    public DatabaseGuardOptions Options => options;

    public List<DatabaseOutcome> Outcomes { get; } = [];

    /// <summary>Gets what is known of the files outside the databases. In a volume snapshot, none can be seen to change.</summary>
    public OtherFiles OtherFiles =>
        !_hasOtherFiles ? OtherFiles.None
        : _hasOtherChanges || _hasVolumeSnapshots ? OtherFiles.InUse
        : OtherFiles.Quiet;

    /// <summary>Recognizes a directory by its entries. Called for every directory, so most must cost no I/O.</summary>
    /// <param name="names">Its entries, in order.</param>
    public static DatabaseDirectoryKind? KindOf(string path, string readFrom, List<string> names)
    {
        switch (DataDirectories.EngineOf(Has, IsFile))
        {
            case DataDirectories.Postgres:
                return DatabaseDirectoryKind.PostgresData;
            case DataDirectories.MariaDb:
                return DatabaseDirectoryKind.MariaDbData;
            case DataDirectories.MySql:
                return DatabaseDirectoryKind.MySqlData;
        }

        var name = Path.GetFileName(path.AsSpan());
        return
            name is "pg_wal"
            || name.StartsWith("PG_", StringComparison.Ordinal)
            || Has("archive_status")
            || Has("pg_control")
            ? DatabaseDirectoryKind.PostgresPart
            : null;

        bool Has(string entry) => names.BinarySearch(entry, NameOrder) >= 0;
        bool IsFile(string entry) => BytePaths.TypeOf($"{readFrom}/{entry}") == NodeType.File;
    }

    public void Postpone(DatabaseDirectoryKind kind, PostponedDirectory directory)
    {
        // The last is read first. A server comes before a copy of it, whose symlinks may lead to the same directories.
        var isServer =
            kind == DatabaseDirectoryKind.PostgresData
            && PostmasterFile.TryRead(directory.ResolvedPath) is { IsOwn: true };
        lock (_lock)
        {
            if (kind == DatabaseDirectoryKind.PostgresPart)
                _parts.Add(directory);
            else
                _databases.Insert(isServer ? _databases.Count : 0, (kind, directory));
        }
    }

    public void Add(DatabaseOutcome outcome)
    {
        lock (_lock)
            Outcomes.Add(outcome);
    }

    /// <summary>Notes a file or directory outside the databases.</summary>
    public void NoteOther(Node node)
    {
        if (node.Type == NodeType.File && !_hasOtherFiles)
            _hasOtherFiles = true;
        if (node.ChangedAt.Seconds >= _quietBefore)
            NoteOtherChange();
    }

    public void NoteOtherChange() => _hasOtherChanges = true;

    /// <summary>Reads everything that was postponed. No other walk may run meanwhile.</summary>
    /// <exception cref="HoldfastException"><c>backup.database-interrupted</c>: a retry is likely to succeed.</exception>
    public async Task RunAsync(FileQueue files, CancellationToken cancellationToken)
    {
        while (TakeNext() is (var kind, { } directory))
        {
            if (kind == DatabaseDirectoryKind.PostgresPart || IsExcluded(kind, directory) || IsCovered(directory))
                await directory.WalkAsync(null, cancellationToken);
            else if (kind == DatabaseDirectoryKind.PostgresData)
                Add(await new PostgresFileBackup(this, files, directory).RunAsync(cancellationToken));
            else
                Add(await new MariaDbFileBackup(this, files, directory, kind).RunAsync(cancellationToken));
            await directory.EndAsync(cancellationToken);
        }
    }

    /// <summary>The postponed part at a path without symlinks, or null.</summary>
    public PostponedDirectory? FindPart(string resolvedPath) => _parts.Find(part => part.ResolvedPath == resolvedPath);

    /// <summary>The same, for a caller that will read and end it.</summary>
    public PostponedDirectory? TakePart(string resolvedPath)
    {
        if (FindPart(resolvedPath) is not { } part)
            return null;
        _parts.Remove(part);
        _taken.Add(resolvedPath);
        return part;
    }

    /// <summary>Whether another server has taken the part.</summary>
    public bool IsTaken(string resolvedPath) => _taken.Contains(resolvedPath);

    /// <summary>Whether the directories, and all sources inside them, are read from one instant.</summary>
    public bool IsOneInstant(IReadOnlyList<PostponedDirectory> directories)
    {
        var instants = directories
            .SelectMany(directory => SourcesIn(directory).Select(source => source.Instant).Append(InstantOf(directory)))
            .Distinct()
            .ToList();
        return instants is [not null];
    }

    /// <summary>The sources that lie below a directory, such as a disk that is mounted there.</summary>
    public IEnumerable<BackupSource> SourcesIn(PostponedDirectory directory) =>
        run.Request.Sources.Where(source =>
            BytePaths.Absolute(source.Path) is var path
            && path != directory.Path
            && PathParts.IsIn(path, directory.Path)
        );

    // Parts that no server has taken are ordinary files.
    private (DatabaseDirectoryKind Kind, PostponedDirectory? Directory) TakeNext()
    {
        if (_databases is [.., var database])
        {
            _databases.RemoveAt(_databases.Count - 1);
            return database;
        }

        if (_parts is not [.., var part])
            return default;
        _parts.RemoveAt(_parts.Count - 1);
        return (DatabaseDirectoryKind.PostgresPart, part);
    }

    private string? InstantOf(PostponedDirectory directory) =>
        directory.WasFoundLive
            ? null
            : run
                .Request.Sources.Where(source => PathParts.IsIn(directory.Path, BytePaths.Absolute(source.Path)))
                .MaxBy(source => BytePaths.Absolute(source.Path).Length)
                ?.Instant;

    // Patterns that match all of a database are meant to exclude it.
    private bool IsExcluded(DatabaseDirectoryKind kind, PostponedDirectory directory)
    {
        string[] core = kind switch
        {
            DatabaseDirectoryKind.PostgresData => ["base/1/PG_VERSION", "global/pg_control"],
            DatabaseDirectoryKind.MariaDbData => ["aria_log_control", "ibdata1", "mysql/db.frm"],
            _ => ["ibdata1", "mysql.ibd"],
        };
        return core.All(entry => run.Request.Filter.LeavesOut(SnapshotPaths.Join(directory.Path, entry)));
    }

    // A machine backup sees what lies under a mount point. The server at that path uses other files.
    private bool IsCovered(PostponedDirectory directory)
    {
        try
        {
            var found = FileStat.Of(LinuxPath.Of(directory.ReadFrom), follow: true);
            var own = FileStat.Of(LinuxPath.Of(directory.ResolvedPath));
            return InstantOf(directory) is null && (found.Device, found.Inode) != (own.Device, own.Inode);
        }
        catch (LinuxError error)
        {
            return error.IsVanished;
        }
    }
}
