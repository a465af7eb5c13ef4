using System.Runtime.CompilerServices;

namespace Holdfast.Vault.Backends;

/// <summary>A vault on an SFTP server, reached through the system's ssh.</summary>
public sealed class SftpBackend : IVaultBackend
{
    private const int ReserveBytes = 1 << 20;

    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(5);

    private readonly ReconnectingSession<SftpSession> _sessions;
    private readonly SftpTree _tree;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim? _handles;

    /// <summary>Creates the back end. It connects on first use.</summary>
    public SftpBackend(VaultUrl.Sftp url, VaultConnectOptions options)
    {
        var command = ProgramCommand.For(url.Address, options.Programs);
        (Location, _time, _tree) = (url.ToString(), options.Time, new(this, url.Address.Path));
        _handles = options.Programs.SftpConnections is { } limit ? new(limit) : null;
        _sessions = new(
            (isReconnect, token) => SftpSession.ConnectAsync(this, command, options, isReconnect, token),
            options.Programs.SftpConnections
        );
    }

    public string Location { get; }

    public int WritesAtOnce => _sessions.WritesAtOnce;

    public Task CreateAsync(CancellationToken cancellationToken) =>
        ChangeAsync(VaultFileKind.Config, 0, _tree.CreateAsync, cleanUp: null, cancellationToken);

    public Task SaveAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        var upload = new SftpUpload(this, _tree, file, content);
        return ChangeAsync(file.Kind, content.Length, upload.RunAsync, upload.CleanUpAsync, cancellationToken);
    }

    public Task<byte[]> LoadAsync(VaultFile file, CancellationToken cancellationToken) =>
        QueryAsync(
            file,
            async client =>
            {
                var measuring = _tree.LengthAsync(client, file);
                byte[] content = [];
                await OpenAsync(client, file, async handle =>
                {
                    var length = await measuring ?? throw BackendErrors.Missing(this, file);
                    content = length > Array.MaxLength ? throw HttpBody.TooLong(this, file, length) : new byte[length];
                    await FillAsync(client, handle, file, 0, content);
                });
                return content;
            },
            cancellationToken
        );

    public Task ReadAsync(VaultFile file, long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        QueryAsync(
            file,
            async client =>
            {
                await OpenAsync(client, file, handle => FillAsync(client, handle, file, offset, buffer));
                return true;
            },
            cancellationToken
        );

    public async IAsyncEnumerable<VaultFileEntry> ListAsync(
        VaultFileKind kind,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // Read completely first, so that a listing that breaks off can be retried.
        foreach (
            var entry in await QueryAsync(new(kind, ""), client => _tree.ListAsync(client, kind), cancellationToken)
        )
            yield return entry;
    }

    public Task<long?> LengthAsync(VaultFile file, CancellationToken cancellationToken) =>
        QueryAsync(file, client => _tree.LengthAsync(client, file), cancellationToken);

    public Task<StorageSpace?> SpaceAsync(CancellationToken cancellationToken) =>
        QueryAsync(
            VaultFile.Config,
            async client =>
                await client.StatFileSystemAsync(_tree.Layout.Root) is { } disk
                    ? new StorageSpace((long)disk.FreeBytes, (long)disk.TotalBytes)
                    : null,
            cancellationToken
        );

    public Task RemoveAsync(VaultFile file, CancellationToken cancellationToken) =>
        ChangeAsync(
            file.Kind,
            0,
            async client =>
            {
                var path = _tree.Layout.PathOf(file);
                if (!await client.RemoveAsync(path))
                    await _tree.RequireVaultAsync(client);

                // An index or snapshot that returns after a power failure would refer to pruned packs.
                if (file.Kind is not (VaultFileKind.Pack or VaultFileKind.Lock))
                    await client.SyncDirectoryAsync(SftpTree.ParentOf(path));
            },
            cleanUp: null,
            cancellationToken
        );

    public async Task<int> RemoveLeftoversAsync(DateTimeOffset writtenBefore, CancellationToken cancellationToken)
    {
        var removed = 0;
        await ChangeAsync(
            VaultFileKind.Pack,
            0,
            async client => removed = await _tree.RemoveLeftoversAsync(client, writtenBefore),
            cleanUp: null,
            cancellationToken
        );
        return removed;
    }

    public ValueTask DisposeAsync() => _sessions.DisposeAsync();

    // The refresh of a lock waits for no transfer.
    private SemaphoreSlim? HandlesFor(VaultFileKind kind) => kind == VaultFileKind.Lock ? null : _handles;

    private async Task OpenAsync(SftpClient client, VaultFile file, Func<byte[], Task> read)
    {
        try
        {
            await client.UseAsync(client.OpenAsync(_tree.Layout.PathOf(file)), read);
        }
        catch (SftpException error) when (error.Status == SftpStatus.NoSuchFile)
        {
            if (await _tree.LengthAsync(client, file) is null)
                throw BackendErrors.Missing(this, file);
            throw;
        }
    }

    private async Task FillAsync(SftpClient client, byte[] handle, VaultFile file, long offset, Memory<byte> buffer)
    {
        if (!await client.ReadAsync(handle, offset, buffer))
            throw BackendErrors.TooShort(this, file, offset + buffer.Length);
    }

    private async Task<T> QueryAsync<T>(
        VaultFile file,
        Func<SftpClient, Task<T>> query,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await _sessions.UseAsync(
                file.Kind,
                session => query(new(session, HandlesFor(file.Kind), cancellationToken)),
                cancellationToken
            );
        }
        catch (SftpException error)
        {
            throw error.Status == SftpStatus.PermissionDenied
                ? BackendErrors.Unreadable(this, file, error.Message, error)
                : BackendErrors.Fault(this, $"the server could not read {file}: {error.Message}", error);
        }
        catch (IOException error)
        {
            throw BackendErrors.Unreachable(this, error.Message, error);
        }
    }

    private async Task ChangeAsync(
        VaultFileKind kind,
        long bytes,
        Func<SftpClient, Task> change,
        Func<SftpClient, Task>? cleanUp,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await _sessions.UseAsync(kind, RunAsync, cancellationToken);
        }
        catch (IOException error)
        {
            throw BackendErrors.Unreachable(this, error.Message, error);
        }

        async Task<bool> RunAsync(SftpSession session)
        {
            var client = new SftpClient(session, HandlesFor(kind), cancellationToken);
            try
            {
                await change(client);
                return true;
            }
            catch (SftpException error)
            {
                throw await ExplainAsync(client, error, bytes);
            }
            finally
            {
                using var limit = new CancellationTokenSource(CleanUpTimeout, _time);
                if (cleanUp is not null)
                    await cleanUp(new(session, handles: null, limit.Token));
            }
        }
    }

    // OpenSSH reports a full or read-only disk only as "Failure".
    private async Task<HoldfastException> ExplainAsync(SftpClient client, SftpException error, long bytes)
    {
        var disk = error.Status == SftpStatus.Failure ? await client.StatFileSystemAsync(_tree.Layout.Root) : null;
        if (error.Status is SftpStatus.PermissionDenied or SftpStatus.WriteProtected or SftpStatus.Unsupported)
            return BackendErrors.ReadOnly(this, error.Message, error);
        if (disk is { IsReadOnly: true })
            return BackendErrors.ReadOnly(this, "the server's file system is read-only", error);
        if (error.Status is SftpStatus.NoSpace or SftpStatus.QuotaExceeded || disk?.FreeBytes < bytes + ReserveBytes)
            return BackendErrors.Full(this, error);
        return BackendErrors.Unreachable(
            this,
            $"the server answered a write with '{error.Message}', which can also mean an exceeded quota",
            error
        );
    }
}
