using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>PostgreSQL 12 and later: online base backups, its log, and recovery to a point.</summary>
/// <param name="options">Which server.</param>
public sealed class PostgresEngine(PostgresOptions options) : IDatabaseEngine
{
    /// <summary>The engine's name in snapshots.</summary>
    public const string EngineName = "postgresql";

    /// <inheritdoc/>
    public string Name => EngineName;

    /// <summary>Gets which server.</summary>
    public PostgresOptions Options { get; } = options;

    /// <inheritdoc/>
    public async Task<DatabaseIdentity> IdentifyAsync(CancellationToken cancellationToken)
    {
        await using var session = await OpenAsync(cancellationToken);
        var answer = await session.AskJsonAsync("select json_build_object('id', system_identifier::text, 'version', current_setting('server_version')) from pg_control_system()", cancellationToken);
        return new(EngineName, answer.GetProperty("id").GetString()!, Options.Name, answer.GetProperty("version").GetString()!.Split(' ')[0]);
    }

    /// <inheritdoc/>
    /// <exception cref="HoldfastException"><c>database.is-standby</c>, <c>database.is-copy</c>, <c>database.refused</c>.</exception>
    public async Task<IOnlineBackup> BeginAsync(CancellationToken cancellationToken)
    {
        if (CopyMarker.SourceOf(DataFolder) == Options.Name) throw CopyMarker.Refusal(DataFolder);
        var session = await OpenAsync(cancellationToken);
        try
        {
            return await PostgresOnlineBackup.BeginAsync(Options, DataFolder, session, cancellationToken);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    /// <remarks>Without a spool, the data directory must be that of a replicated role's member.</remarks>
    public Task<LogBackupResult> SaveLogAsync(
        VaultRepository vault, VaultLock held, SnapshotRecorder? recorder, CancellationToken cancellationToken)
    {
        var backup = new PostgresLogBackup(vault, held, Options.Time, recorder)
        {
            Superuser = Options.ChosenRole,
            Programs = Options.Programs,
        };
        if (Options.Spool is null)
            return backup.RunAsync(Options.Name, new Replicated.MemberDirectory(DataFolder), cancellationToken);

        var spool = new WalSpool(Options.Spool);
        spool.RequireExists();
        return backup.RunAsync(Options.Name, spool, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<RestoredDatabase> RestoreAsync(DatabaseRestoreRequest request, CancellationToken cancellationToken) =>
        RestoreFiles.WithWriteErrorsAsync(request.Folder, new PostgresRestore(Options, request).RunAsync(cancellationToken));

    /// <inheritdoc/>
    public async Task<ITemporaryInstance> StartTemporaryAsync(RestoredDatabase restored, CancellationToken cancellationToken) =>
        await PostgresTemporary.StartAsync(Options, restored, cancellationToken);

    /// <inheritdoc/>
    public async Task RequireFitsAsync(IBlobSource vault, IReadOnlyList<DatabaseSnapshot> chain, SavedDatabase saved, CancellationToken cancellationToken)
    {
        var wal = await new StoredFiles(vault).ListAsync(saved.Result.Tree, "data/pg_wal", cancellationToken);
        await WalConflicts.RequireNoneAsync(vault, chain, wal!, cancellationToken);
    }

    private string DataFolder => Options.DataFolder ?? throw new HoldfastException(ErrorKind.Invalid, "database.folder-missing", $"The data directory of '{Options.Name}' is not set.", "Set it with --data.");

    /// <inheritdoc cref="ArchiverStatus.FindObstacle"/>
    public async Task<string?> FindArchiveObstacleAsync(string spool, CancellationToken cancellationToken)
    {
        await using var session = await OpenAsync(cancellationToken);
        var archiver = await ArchiverStatus.QueryAsync(session, cancellationToken);
        return archiver.FindObstacle(spool, archiver.Spool is { } named ? session.Site.TryHostPath(named) : null);
    }

    internal async Task<PsqlSession> OpenAsync(CancellationToken cancellationToken)
    {
        var major = PostgresPrograms.MajorOf(DataFolder);
        var site = DatabaseSite.OfServer(DataFolder, FileOwner.Of(DataFolder));
        var programs = site.Container is null ? PostgresPrograms.Find(major, Options.Programs) : "";
        var address = PostgresAddress.OfRunning(Options.Name, DataFolder);
        return await PsqlSession.OpenAsync(
            Options.Name, programs, site, address, Options.Role, "postgres", cancellationToken);
    }
}
