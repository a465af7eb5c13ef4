using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.MariaDb;

/// <summary>MariaDB by its own tool: what <c>mariadb-backup</c> streams is one file of the vault; a restore unpacks and prepares it.</summary>
/// <remarks>Its binary log is not archived yet, so the end of a backup is the only point there is.</remarks>
/// <param name="options">Which server.</param>
public sealed class MariaDbEngine(MariaDbOptions options) : IDatabaseEngine
{
    /// <summary>The engine's name in snapshots.</summary>
    public const string EngineName = "mariadb";

    internal const string StreamName = "backup.mbstream";

    /// <inheritdoc/>
    public string Name => EngineName;

    /// <inheritdoc/>
    public async Task<DatabaseIdentity> IdentifyAsync(CancellationToken cancellationToken)
    {
        var (exit, output, error) = await DatabaseProgram.TryAsync(FileOwner.Self, "mariadb",
            ["--no-defaults", "--socket", options.Socket, "--user", options.User, "--batch", "--skip-column-names", "--execute", "select version()"], cancellationToken);
        return exit == 0 ? new(EngineName, options.Name, options.Name, output.Trim().Split('-')[0]) : throw DatabaseErrors.Unreachable(options.Name, DatabaseProgram.LastLines(error));
    }

    /// <inheritdoc/>
    public Task<IOnlineBackup> BeginAsync(CancellationToken cancellationToken) => Task.FromResult<IOnlineBackup>(new MariaDbOnlineBackup(options));

    /// <inheritdoc/>
    /// <exception cref="HoldfastException"><c>database.target-unsupported</c>, <c>database.folder-not-empty</c>, <c>database.prepare-failed</c>.</exception>
    public Task<RestoredDatabase> RestoreAsync(DatabaseRestoreRequest request, CancellationToken cancellationToken) =>
        RestoreFiles.WithWriteErrorsAsync(request.Folder, WriteAsync(request, cancellationToken));

    private static async Task<RestoredDatabase> WriteAsync(DatabaseRestoreRequest request, CancellationToken cancellationToken)
    {
        if (request.Target is not (RecoveryTarget.End or RecoveryTarget.Consistent)) throw new HoldfastException(ErrorKind.Invalid, "database.target-unsupported", "MariaDB can be restored only to the end of a backup.", "Choose the backup with --base.");
        var folder = Path.GetFullPath(request.Folder);
        RestoreFiles.RequireEmpty(folder);
        var chosen = request.Chain.LastOrDefault(entry => entry.IsBase && (request.Base is null || entry.Snapshot.Id.StartsWith(request.Base, StringComparison.Ordinal)))
            ?? throw new HoldfastException(ErrorKind.NotFound, "database.no-base", "There is no such base backup of this database.", "List the backups: holdfast database list");
        var stream = await new StoredFiles(request.Vault).FindAsync(chosen.Snapshot.Tree, StreamName, cancellationToken) ?? throw DatabaseErrors.Damaged(chosen, "the mariadb-backup stream is missing");

        var owner = FileOwner.OfRestored(chosen.Facts.Detail("owner") ?? "mysql", FileOwner.Self);
        var restored = MariaDbConfiguration.WithInstructions(
            new(folder, chosen, request.Target, [], new Dictionary<string, string>(), (long)stream.Size), owner, request.ReplaceSource);
        if (request.DryRun) return restored;

        StoredFiles.MakeFolder(RealPath.Of(folder), owner);
        request.Meter?.SetTotal(restored.Bytes);
        await UnpackAsync(request, stream, folder, owner, cancellationToken);
        var warnings = MariaDbConfiguration.Isolate(folder, chosen.Facts, owner);
        await DatabaseProgram.RunAsync(owner, "mariadb-backup", ["--prepare", "--target-dir=" + folder], "database.prepare-failed", cancellationToken);
        return restored with { Warnings = warnings };
    }

    /// <inheritdoc/>
    public async Task<ITemporaryInstance> StartTemporaryAsync(RestoredDatabase restored, CancellationToken cancellationToken) => await MariaDbTemporary.StartAsync(options, restored, cancellationToken);

    private static async Task UnpackAsync(
        DatabaseRestoreRequest request, Node stream, string folder, FileOwner owner,
        CancellationToken cancellationToken)
    {
        using var process = DatabaseProgram.Start(owner, "mbstream", ["--extract", "--directory=" + folder]);
        var said = process.StandardError.ReadToEndAsync(cancellationToken);
        try
        {
            var files = new StoredFiles(request.Source, request.Meter);
            await files.CopyAsync(stream, process.StandardInput.BaseStream, cancellationToken);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It has ended; why, it says itself.
        }

        await process.WaitForExitAsync(cancellationToken);
        if (process.ExitCode != 0) throw new HoldfastException(ErrorKind.Unavailable, "database.unpack-failed", $"'mbstream' exited with {process.ExitCode}: {DatabaseProgram.LastLines(await said)}");
    }
}
