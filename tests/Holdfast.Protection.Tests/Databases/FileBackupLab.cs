using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>A vault in memory, and file backups that can be paused when they read a certain file.</summary>
internal sealed class FileBackupLab(VaultRepository vault) : IBlobSink, IAsyncDisposable
{
    private static readonly byte[] Trigger = "the backup has reached this file"u8.ToArray();

    private readonly string _folder = PostgresServer.MakeFolder("holdfast-file-backup-");
    private Action? _onTrigger;

    public VaultRepository Vault => vault;

    /// <summary>Gets or sets what happens whenever a backup has read a chunk of a file.</summary>
    public Action? OnData { get; set; }

    public static async Task<FileBackupLab> CreateAsync()
    {
        using var password = new VaultPassword("secret");
        return new(
            await VaultRepository.InitAsync(
                new MemoryBackend(),
                password,
                new() { KeyDerivation = new ScryptParameters(1024, 8, 1) },
                default
            )
        );
    }

    public static BackupRequest Request(params string[] paths) =>
        new()
        {
            Sources = [.. paths.Select(path => new BackupSource(path))],
            Databases = new(TimeProvider.System),
            Readers = 1,
        };

    public string PathOf(string name) => Path.Combine(_folder, name);

    /// <summary>Runs an action when the next backup reads a new file in the directory. It follows <c>base</c>.</summary>
    public void WhenReading(string directory, Action action)
    {
        File.WriteAllBytes(Path.Combine(directory, "hook"), Trigger);
        _onTrigger = action;
    }

    public Task<BackupResult> BackUpAsync(BackupRequest request) =>
        new TreeBackup(vault, this, new Chunker(vault.Config.ChunkerPolynomial), TimeProvider.System).RunAsync(
            request,
            default
        );

    public Task<Node?> FindAsync(BlobId tree, string path) =>
        new StoredFiles(vault).FindAsync(tree, path.TrimStart('/'), default);

    /// <summary>Restores everything below a new directory, and returns the copy of a directory.</summary>
    public async Task<string> RestoreDirectoryAsync(BlobId tree, string directory)
    {
        var target = PathOf(Guid.NewGuid().ToString("n"));
        await new TreeRestore(vault, TimeProvider.System).RunAsync(
            new()
            {
                Tree = tree,
                Target = target,
                Sync = false,
            },
            default
        );
        return target + directory;
    }

    /// <summary>The same for a PostgreSQL data directory, whose symlinks then lead into the copy.</summary>
    public async Task<string> RestoreAsync(BlobId tree, string data)
    {
        var target = await RestoreDirectoryAsync(tree, "");
        PostgresServer.Run("chmod", "755", target);
        foreach (
            var link in Directory.GetFileSystemEntries($"{target}{data}/pg_tblspc").Append($"{target}{data}/pg_wal")
        )
        {
            if (new FileInfo(link).LinkTarget is not { } original)
                continue;
            File.Delete(link);
            File.CreateSymbolicLink(link, target + original);
        }

        return target + data;
    }

    public ValueTask<SavedBlob> SaveAsync(
        BlobKind kind,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken
    )
    {
        if (kind == BlobKind.Data)
            OnData?.Invoke();
        if (content.Span.SequenceEqual(Trigger))
            Interlocked.Exchange(ref _onTrigger, null)?.Invoke();
        return vault.SaveAsync(kind, content, cancellationToken);
    }

    public Task FlushAsync(CancellationToken cancellationToken) => vault.FlushAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await vault.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
