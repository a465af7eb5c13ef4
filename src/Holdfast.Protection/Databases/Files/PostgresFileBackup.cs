using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files;

/// <summary>Saves one PostgreSQL data directory, with its WAL and tablespaces, within a file backup.</summary>
internal sealed partial class PostgresFileBackup(DatabaseGuard guard, FileQueue files, PostponedDirectory data)
{
    private const string Engine = "PostgreSQL";
    private const string StartFile = "postmaster.opts";
    private const string ConnectHint =
        "Let the directory's owner connect to the database postgres as a superuser over the Unix socket without a password, "
        + "with wal_level = replica and a free replication slot. Or stop the server for the backup, or exclude the directory.";
    private const string PartsHint =
        "Back up the data directory, its WAL and its tablespaces together and without excludes. "
        + "Or exclude the directory, and protect the server with a database item or 'holdfast database backup'.";

    private static readonly string[] WatchedEntries =
    [
        PostmasterFile.Name,
        StartFile,
        "base",
        "pg_xact",
        "pg_multixact",
        "pg_tblspc",
    ];

    private readonly string _path = data.ResolvedPath;
    private readonly bool _mayOmit = guard.Options.MayOmitMembers && MemberDirectory.IsMember(data.ResolvedPath);
    private readonly List<PostponedDirectory> _taken = [];
    private readonly List<PostgresRules> _rules = [];

    private TimeProvider Time => guard.Options.Time;

    private string? Loss => _rules.Select(rules => rules.Loss).FirstOrDefault(loss => loss is not null);

    /// <exception cref="HoldfastException"><c>backup.database-interrupted</c>, or what the vault says.</exception>
    public async Task<DatabaseOutcome> RunAsync(CancellationToken cancellationToken)
    {
        var outcome = await ChooseAndReadAsync(cancellationToken);
        if (outcome.Method == DatabaseMethod.Failed && _mayOmit)
        {
            Discard();
            outcome = outcome with { Method = DatabaseMethod.Omitted };
        }

        foreach (var part in _taken)
            await part.EndAsync(cancellationToken);
        return outcome;
    }

    private async Task<DatabaseOutcome> ChooseAndReadAsync(CancellationToken cancellationToken)
    {
        var parts = PostgresPart.ListOf(_path);
        var isHeld = IsHeld(parts);
        if (isHeld && !guard.Options.PrefersBackupApi)
            return await ReadAsFilesAsync(parts, DatabaseMethod.VolumeSnapshot, cancellationToken);

        var postmaster = PostmasterFile.TryRead(_path);
        var (connection, refusal) = await TryConnectAsync(postmaster, cancellationToken);
        if (connection is not null)
        {
            await using (connection)
                return await ReadOnlineAsync(connection, cancellationToken);
        }

        if (isHeld)
            return await ReadAsFilesAsync(parts, DatabaseMethod.VolumeSnapshot, cancellationToken);
        var ownWal = parts[^1].ResolvedPath is { } wal && !guard.IsTaken(wal) ? wal : null;
        if (postmaster is null || !postmaster.IsSeenRunning(ownWal))
            return await ReadStoppedAsync(parts, postmaster, refusal, cancellationToken);
        return postmaster.IsInTransition
            ? Interrupt("its server is starting or stopping")
            : Refuse($"its server is running and its backup API cannot be used ({refusal})", ConnectHint);
    }

    private async Task<(PostgresConnection? Connection, string? Refusal)> TryConnectAsync(
        PostmasterFile? postmaster,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (
                postmaster is null
                    ? null
                    : await PostgresConnection.OpenAsync(_path, postmaster, Time, cancellationToken),
                null
            );
        }
        catch (HoldfastException refused)
        {
            return (null, refused.Message.TrimEnd('.'));
        }
    }

    // A server in a container or on another node may be invisible, so only unchanged files prove that none ran.
    private async Task<DatabaseOutcome> ReadStoppedAsync(
        List<PostgresPart> parts,
        PostmasterFile? postmaster,
        string? refusal,
        CancellationToken cancellationToken
    )
    {
        string[] watched =
        [
            .. WatchedEntries.Select(name => $"{_path}/{name}"),
            .. parts.Select(part => part.ResolvedPath).OfType<string>().Where(path => !guard.IsTaken(path)),
        ];
        var before = FileFingerprint.Of(watched);
        if (postmaster is not null)
            await before.SettleAsync(Time, cancellationToken);
        // A server may have started before the fingerprint was taken.
        if (!HasRestarted())
        {
            var outcome = await ReadAsFilesAsync(
                parts,
                DatabaseMethod.Stopped,
                cancellationToken,
                mayLackParts: postmaster is null
            );
            if (FileFingerprint.Of(watched) == before)
                return outcome with { IsShutDown = ControlHeader.TryRead(_path)?.IsShutDown == true };
        }

        return postmaster is null || HasRestarted()
            ? Interrupt("its server started, or another program changed its files")
            : Refuse(
                $"its files are changing, so its server runs in a container or on another node, and its backup API cannot be used ({refusal})",
                $"Run the backup where the server runs. {ConnectHint}"
            );

        bool HasRestarted() => PostmasterFile.TryRead(_path)?.Identity != postmaster?.Identity;
    }

    /// <param name="mayLackParts">Whether a part that exists nowhere is only a warning, as in a discarded copy.</param>
    private async Task<DatabaseOutcome> ReadAsFilesAsync(
        List<PostgresPart> parts,
        DatabaseMethod method,
        CancellationToken cancellationToken,
        bool mayLackParts = false
    )
    {
        var (readsLive, reusable) = (method == DatabaseMethod.Stopped, ReusableAsFilesBefore(method));
        await WalkAsync(
            data,
            new(data.Directory, "") { ReadsLive = readsLive, ReusableBefore = reusable },
            cancellationToken
        );
        string? failure = null,
            warning = null;
        foreach (var part in parts)
        {
            if (Take(part) is { } directory)
                await WalkAsync(
                    directory,
                    new(directory.Directory, part.Entry) { ReadsLive = readsLive, ReusableBefore = reusable },
                    cancellationToken
                );
            else if (part.ResolvedPath is { } path && guard.IsTaken(path))
                warning ??= $"{part.Description} belongs to another server";
            else if (part.ResolvedPath is null && mayLackParts)
                warning ??= Missing(part);
            else
                failure ??= Missing(part);
        }

        await files.WhenIdleAsync(cancellationToken);
        // The files stay in the snapshot: they are not torn, and may be all that is left one day.
        return (Loss ?? failure) is { } problem
            ? new(Engine, data.Path, DatabaseMethod.Failed) { Problem = problem, Hint = PartsHint }
            : new(Engine, data.Path, method) { Problem = warning };
    }

    // After a power cut a page can be on disk without its file's new time, so times count only until the next start.
    private DateTimeOffset ReusableAsFilesBefore(DatabaseMethod method)
    {
        try
        {
            var started = FileStat.Of(
                LinuxPath.Of($"{(method == DatabaseMethod.Stopped ? _path : data.ReadFrom)}/{StartFile}")
            );
            return
                data.Directory.Previous.Find(StartFile)?.ModifiedAt is { } known
                && (known.Seconds, known.Nanoseconds) == started.Modified
                ? DateTimeOffset.MaxValue
                : DateTimeOffset.MinValue;
        }
        catch (LinuxError)
        {
            return DateTimeOffset.MaxValue; // No server has ever run here.
        }
    }

    private bool IsHeld(List<PostgresPart> parts)
    {
        List<PostponedDirectory> directories = [data];
        foreach (var part in parts)
        {
            if (part.ResolvedPath is not { } path)
                return false;
            // What is mounted inside the data directory is empty in its volume snapshot, unless it is a source too.
            if (PathParts.IsIn(path, _path))
            {
                if (
                    PostgresPart.Entries(data.ReadFrom + path[_path.Length..]).Count == 0
                    && PostgresPart.Entries(path).Count > 0
                    && !guard.SourcesIn(data).Any(source => RealPath.Of(source.Path) == path)
                )
                    return false;
            }
            else if (guard.FindPart(path) is { } outside)
                directories.Add(outside);
            else
                return false;
        }

        return guard.IsOneInstant(directories);
    }

    private PostponedDirectory? Take(PostgresPart part)
    {
        var directory = part.ResolvedPath is { } path ? guard.TakePart(path) : null;
        if (directory is not null)
            _taken.Add(directory);
        return directory;
    }

    private Task WalkAsync(PostponedDirectory directory, PostgresRules rules, CancellationToken cancellationToken)
    {
        _rules.Add(rules);
        return directory.WalkAsync(rules, cancellationToken);
    }

    private static string Missing(PostgresPart part) =>
        part.ResolvedPath is null ? $"{part.Description} does not exist" : $"{part.Description} is not in the backup";

    // Files that were read from a running server would look like a database, so none are kept.
    private DatabaseOutcome Refuse(string problem, string hint)
    {
        Discard();
        return new(Engine, data.Path, DatabaseMethod.Failed) { Problem = problem, Hint = hint };
    }

    private void Discard()
    {
        foreach (var directory in _taken.Append(data))
            directory.Discard();
    }

    // Without a snapshot the run stays open, so that a job can retry it.
    private DatabaseOutcome Interrupt(string cause) =>
        _mayOmit
            ? Refuse(cause, "")
            : throw new HoldfastException(
                ErrorKind.Unavailable,
                "backup.database-interrupted",
                $"The backup of PostgreSQL in {data.Path} was interrupted: {cause}.",
                "No snapshot was saved. Retry the backup."
            );
}
