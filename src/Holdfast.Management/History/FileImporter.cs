using Holdfast.Cluster.Roles;
using Holdfast.Contracts.History;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Tables;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.History;

/// <summary>Merges a node's SQLite history into the database in use. It works on a copy and never opens the original.</summary>
/// <param name="scratch">A directory for the copy. It is deleted after each import.</param>
internal sealed class FileImporter(IHistoryFiles files, RepositoryDatabase target, string scratch, TimeProvider time)
{
    /// <summary>The kind of the event that says that a node's file disappeared before it was imported.</summary>
    public const string FileLost = "history.file-lost";

    /// <summary>The code of a failure that another attempt at the same file would repeat.</summary>
    public const string Damaged = "history.file-damaged";

    public const string NoSpace = "history.no-space";

    // The state directory also holds the cluster store, which must not run out of space.
    private const long ReservedBytes = 256 << 20;

    /// <summary>Imports the file, unless this version of it was imported before.</summary>
    /// <param name="epoch">The last epoch in which the node wrote the file; null if that is unknown.</param>
    /// <exception cref="HoldfastException">The node, its file or the database is unavailable.</exception>
    public async Task ImportAsync(string node, string? epoch, CancellationToken cancellationToken)
    {
        DeleteScratch(); // A killed service leaves its copy behind.
        var file = await files.DescribeAsync(node, cancellationToken);
        var before = (await target.ReadAsync(ImportsTable.ListAsync, cancellationToken)).GetValueOrDefault(node);
        if (before?.Version == file.Version && before.Epoch == epoch)
            return;
        if (file.Version.Length > 0 && before?.Version != file.Version)
            await MergeAsync(node, file, cancellationToken);

        var now = time.GetUtcNow();
        await target.WriteAsync(
            async transaction =>
            {
                if (file.Version.Length == 0 && epoch is not null && before?.Epoch != epoch)
                {
                    var message = $"{file.Path} on node {node} is gone. History that was stored only there is lost.";
                    await EventsTable.AddAsync(
                        transaction,
                        new(0, now, node, FileLost, null, null, null, message, null)
                    );
                }

                return await ImportsTable.PutAsync(transaction, new(node, file.Path, file.Version, epoch, now));
            },
            cancellationToken
        );
    }

    private async Task MergeAsync(string node, HistoryFile file, CancellationToken cancellationToken)
    {
        try
        {
            var copy = await DownloadAsync(node, file, cancellationToken);

            // Opening migrates the copy. Its fence is of no interest, so it is opened at the highest epoch.
            await using var source = new RepositoryDatabase(
                new RepositoryOptions { Address = $"sqlite:{copy}" },
                new Epoch(int.MaxValue, long.MaxValue),
                time,
                NullLogger<RepositoryDatabase>.Instance
            );
            try
            {
                await source.OpenAsync(cancellationToken);
                await new HistoryMerge(source, target).RunAsync(cancellationToken);
            }
            catch (Exception exception)
                when (target.State.IsUp
                    && exception
                        is SqliteException
                            or HoldfastException { Code: "repository.too-new" }
                            or HoldfastException { InnerException: SqliteException }
                )
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    Damaged,
                    $"{file.Path} cannot be imported completely: {(exception.InnerException ?? exception).Message.TrimEnd('.')}.",
                    $"Repair or rename the file on node {node}.",
                    exception
                );
            }
        }
        finally
        {
            DeleteScratch();
        }
    }

    private async Task<string> DownloadAsync(string node, HistoryFile file, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(scratch, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var needed = file.Bytes + file.WalBytes + ReservedBytes;
        if (new DriveInfo(scratch).AvailableFreeSpace < needed)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                NoSpace,
                $"Importing {file.Path} needs {needed >> 20} MiB of free space in {scratch} on the management node.",
                "Free some space. The import is retried automatically."
            );

        var copy = Path.Combine(scratch, "history.db");
        var isWhole =
            await CopyAsync(copy, wal: false, file.Bytes) && await CopyAsync(copy + "-wal", wal: true, file.WalBytes);
        return isWhole && (await files.DescribeAsync(node, cancellationToken)).Version == file.Version
            ? copy
            : throw new HoldfastException(
                ErrorKind.Unavailable,
                "history.file-changed",
                $"{file.Path} changed while it was being copied.",
                "The import is retried automatically."
            );

        async Task<bool> CopyAsync(string path, bool wal, long length)
        {
            await using var output = File.Create(path);
            while (output.Position < length)
            {
                var part = await files.ReadAsync(node, new(wal, output.Position), cancellationToken);
                if (part.Length == 0)
                    return false;
                await output.WriteAsync(part, cancellationToken);
            }

            return true;
        }
    }

    private void DeleteScratch()
    {
        if (Directory.Exists(scratch))
            Directory.Delete(scratch, recursive: true);
    }
}
