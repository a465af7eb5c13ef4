using Holdfast.Protection.Backups;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>What MariaDB and MySQL share. A subclass supplies the base backup and the server's dialect.</summary>
public abstract class BinlogEngine : IDatabaseEngine
{
    private protected BinlogEngine(DatabaseOptions options) => Options = options;

    public abstract string Name { get; }

    internal DatabaseOptions Options { get; }

    internal abstract EnginePrograms Programs { get; }

    /// <summary>Gets the file or directory in a snapshot that holds the base backup.</summary>
    internal abstract string BaseEntry { get; }

    /// <summary>Gets the variables that a server needs to read the restored files.</summary>
    internal abstract string[] RecordedSettings { get; }

    /// <summary>Gets the server options that turn off networking, replication and events.</summary>
    internal abstract string[] Isolation { get; }

    /// <summary>Gets the additional options of a temporary server.</summary>
    internal abstract string[] TemporaryOptions { get; }

    internal abstract string[] DumpOptions { get; }

    /// <summary>Gets a query that returns rows only on a replica.</summary>
    internal abstract string ReplicaQuery { get; }

    /// <remarks>The name is the identifier, as in released snapshots. See <see cref="ServerIdentity"/>.</remarks>
    public async Task<DatabaseIdentity> IdentifyAsync(CancellationToken cancellationToken) =>
        new(Name, Options.Name, Options.Name, (await LiveServer.ConnectAsync(this, cancellationToken)).Version);

    public async Task<IOnlineBackup> BeginAsync(CancellationToken cancellationToken) =>
        new BaseBackup(this, await LiveServer.ConnectAsync(this, cancellationToken));

    public Task<LogBackupResult> SaveLogAsync(
        VaultRepository vault,
        VaultLock held,
        SnapshotRecorder? recorder,
        CancellationToken cancellationToken
    ) => held.WhileHeldAsync(new BinlogBackup(this, vault, held, recorder ?? new()).RunAsync, cancellationToken);

    public Task<RestoredDatabase> RestoreAsync(DatabaseRestoreRequest request, CancellationToken cancellationToken) =>
        RestoreFiles.WithWriteErrorsAsync(request.Folder, new BinlogRestore(this, request).RunAsync(cancellationToken));

    public async Task<ITemporaryInstance> StartTemporaryAsync(
        RestoredDatabase restored,
        CancellationToken cancellationToken
    ) => await RestoredServer.StartAsync(this, restored, replay: null, cancellationToken);

    /// <inheritdoc cref="StatementFormat.FindProblem"/>
    public async Task<string?> FindFormatProblemAsync(CancellationToken token) =>
        StatementFormat.FindProblem((await LiveServer.ConnectAsync(this, token))["binlog_format"]);

    /// <summary>Describes the settings and tables of the running server with which a replay can be inexact.</summary>
    public async Task<List<string>> FindReplayRisksAsync(CancellationToken token) =>
        await ReplayRisks.FindAsync(await LiveServer.ConnectAsync(this, token), token);

    internal string PathOf(string program) =>
        Options.Programs is { } directory
        && Path.GetFullPath(Path.Combine(directory, program)) is var path
        && File.Exists(path)
            ? path
            : program;

    /// <summary>Whether the server has a connection to a primary that a base backup does not contain.</summary>
    internal virtual Task<bool> LosesReplicationAsync(SqlClient client, CancellationToken token) =>
        Task.FromResult(false);

    internal abstract string PositionQuery(string version);

    /// <summary>The options that make a server read its relay logs from a directory.</summary>
    internal abstract string[] ApplierOptions(string directory);

    internal abstract LogApplier ApplierOf(SqlClient client);

    /// <summary>Copies the running server into the vault as <see cref="BaseEntry"/>.</summary>
    /// <param name="onCopied">Call it as soon as the copy's state is fixed.</param>
    internal abstract Task<BackupResult> CopyAsync(
        LiveServer server,
        TreeBackup backup,
        List<string> warnings,
        Func<Task> onCopied,
        CancellationToken cancellationToken
    );

    /// <summary>Turns <see cref="BaseEntry"/> into a data directory, and returns its option file's lines.</summary>
    internal abstract Task<List<string>> UnpackAsync(
        StoredFiles files,
        Node entry,
        string data,
        List<string> warnings,
        CancellationToken cancellationToken
    );

    /// <summary>The file and offset at which the unpacked backup is consistent; null if it does not say.</summary>
    internal abstract Task<string[]?> ReadBasePositionAsync(
        string data,
        SqlClient client,
        CancellationToken cancellationToken
    );

    /// <summary>The statements with which a restore ends; null if it needs a server only to replay log.</summary>
    internal abstract string? FinalStatements(bool isCopy);
}
