using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Holdfast.Vault.Backends;

/// <summary>A vault on an rclone remote.</summary>
/// <remarks>
/// rclone's server is weaker than <see cref="IVaultBackend"/>, and this class makes up for it. It overwrites files,
/// writes in place on remotes that are file systems, caches removed files, answers 404 when a lookup fails, lists a
/// missing directory as empty, and gives the cause of an error only in its log.
/// </remarks>
public sealed class RcloneBackend : IVaultBackend
{
    // The log arrives through another pipe than the answer.
    private static readonly TimeSpan LogDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(20);

    private readonly ReconnectingSession<RcloneSession> _sessions;
    private readonly ConcurrentDictionary<VaultFile, Task> _uploads = new();
    private readonly TimeProvider _time;
    private volatile bool _hasConfig;

    /// <summary>Creates the back end. It starts rclone on first use.</summary>
    public RcloneBackend(VaultUrl.Rclone url, VaultConnectOptions options)
    {
        var command = ProgramCommand.For(url.Address, options.Programs);
        (Location, _time) = (url.ToString(), options.Time);
        _sessions = new(
            (isReconnect, token) => RcloneSession.ConnectAsync(this, command, options, isReconnect, token),
            options.Programs.RcloneConnections
        );
    }

    public string Location { get; }

    public int WritesAtOnce => _sessions.WritesAtOnce;

    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        if (await LengthAsync(VaultFile.Config, cancellationToken) is null)
            await ChangeAsync(
                VaultFile.Config,
                session => session.Rest.CreateAsync(cancellationToken),
                cancellationToken
            );
    }

    public async Task SaveAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        // A second upload of a name would truncate the file that the first has just reported as saved.
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (_uploads.GetOrAdd(file, turn.Task) is var other && other != turn.Task)
            await other.WaitAsync(cancellationToken);
        try
        {
            if (!await IsSavedAsync(file, content, cancellationToken))
                await UploadAsync(file, content, cancellationToken);
        }
        finally
        {
            _uploads.TryRemove(file, out _);
            turn.SetResult();
        }
    }

    public async Task<byte[]> LoadAsync(VaultFile file, CancellationToken cancellationToken)
    {
        byte[] content = [];
        await FetchAsync(
            file,
            async rest => content = await rest.LoadAsync(file, cancellationToken),
            cancellationToken
        );
        if (file.Kind == VaultFileKind.Config)
            _hasConfig = true;
        return content;
    }

    public Task ReadAsync(VaultFile file, long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        FetchAsync(file, rest => rest.ReadAsync(file, offset, buffer, cancellationToken), cancellationToken);

    public async IAsyncEnumerable<VaultFileEntry> ListAsync(
        VaultFileKind kind,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var entry in await ListAllAsync(kind, cancellationToken))
            yield return entry;
    }

    public async Task<long?> LengthAsync(VaultFile file, CancellationToken cancellationToken)
    {
        // Only a listing refreshes rclone's cache, and the owner of a lock must notice that it was removed.
        if (file.Kind == VaultFileKind.Lock)
            return await ListedLengthAsync(file, cancellationToken);

        // A failed lookup must not pass for a missing file: repair would discard it.
        var length = await HeadAsync(file, cancellationToken);
        return file.Kind == VaultFileKind.Config ? length : length ?? await ListedLengthAsync(file, cancellationToken);
    }

    public async Task RemoveAsync(VaultFile file, CancellationToken cancellationToken)
    {
        // A failed lookup must not pass for a removal: an index that stays would refer to pruned packs.
        var isGone =
            file.Kind is not (VaultFileKind.Pack or VaultFileKind.Lock)
            && await HeadAsync(file, cancellationToken) is null
            && await ListedLengthAsync(file, cancellationToken) is null;
        if (!isGone)
            await ChangeAsync(file, session => session.Rest.RemoveAsync(file, cancellationToken), cancellationToken);
    }

    public ValueTask DisposeAsync() => _sessions.DisposeAsync();

    /// <summary>Refuses to conclude that a vault on rclone has no snapshots: the directory may be lost.</summary>
    /// <param name="backend">Any back end, or a wrapper of one.</param>
    internal static void RequireReliableEmptyListing(IVaultBackend backend)
    {
        if (!backend.Location.StartsWith("rclone:", StringComparison.Ordinal))
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "prune.no-snapshots",
            $"The vault {backend.Location} has data but lists no snapshots, which rclone also does if it cannot find "
                + "the snapshots directory. Nothing was removed.",
            "Check the remote. If you removed all snapshots on purpose, run a backup and then prune."
        );
    }

    private Task<long?> HeadAsync(VaultFile file, CancellationToken cancellationToken) =>
        RunAsync(
            file,
            isChange: false,
            session => session.Rest.LengthAsync(file, cancellationToken),
            cancellationToken
        );

    // Other content under a hash is what an interrupted upload left, possibly preallocated to the full length.
    private async Task<bool> IsSavedAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        var length = await HeadAsync(file, token);
        if (length is not null && file.Kind == VaultFileKind.Config)
            throw BackendErrors.Exists(this, file);
        if (length != content.Length)
            return false;
        var present = await LoadAsync(file, token);
        return content.Span.SequenceEqual(present);
    }

    private async Task UploadAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        var hasBegun = false;
        try
        {
            await ChangeAsync(file, PostAsync, cancellationToken);
        }
        catch (Exception error) when (hasBegun && error is HoldfastException or OperationCanceledException)
        {
            await RemovePartialAsync(file, content.Length);
            throw;
        }

        async Task PostAsync(RcloneSession session)
        {
            hasBegun = true;
            try
            {
                await session.Rest.SaveAsync(file, content, cancellationToken);
            }
            catch (OperationCanceledException)
            {
                session.Abandon(); // Nothing else tells when it has stopped writing.
                throw;
            }
        }
    }

    private async Task RemovePartialAsync(VaultFile file, long fullLength)
    {
        using var limit = new CancellationTokenSource(CleanUpTimeout, _time);
        try
        {
            if (await HeadAsync(file, limit.Token) < fullLength)
                await RemoveAsync(file, limit.Token);
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            // The upload's own error is the one to report. A retry replaces the file.
        }
    }

    private async Task FetchAsync(VaultFile file, Func<RestBackend, Task> fetch, CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(file, isChange: false, session => AsResult(fetch(session.Rest)), cancellationToken);
        }
        catch (HoldfastException missing) when (missing.Kind == ErrorKind.NotFound)
        {
            // Repair discards what is missing, so a listing confirms it, or shows that the remote is failing.
            if (file.Kind == VaultFileKind.Config)
                await ListAllAsync(VaultFileKind.Key, cancellationToken);
            else if (await ListedLengthAsync(file, cancellationToken) is not null)
                throw BackendErrors.Unreachable(this, $"rclone lists {file} but cannot read it", missing);
            throw;
        }
    }

    private async Task<long?> ListedLengthAsync(VaultFile file, CancellationToken cancellationToken) =>
        (await ListAllAsync(file.Kind, cancellationToken))
            .Where(entry => entry.File == file)
            .Select(long? (entry) => entry.Length)
            .FirstOrDefault();

    private Task<List<VaultFileEntry>> ListAllAsync(VaultFileKind kind, CancellationToken cancellationToken) =>
        RunAsync(
            new(kind, ""),
            isChange: false,
            session => ListAllAsync(session, kind, cancellationToken),
            cancellationToken
        );

    private async Task<List<VaultFileEntry>> ListAllAsync(
        RcloneSession session,
        VaultFileKind kind,
        CancellationToken token
    )
    {
        var mark = session.Program.MessageCount;
        var rest = kind == VaultFileKind.Pack ? session.PackLister : session.Rest;
        var entries = await rest.ListAsync(kind, token).ToListAsync(token);
        if (kind is VaultFileKind.Config or VaultFileKind.Lock)
            return entries;

        // On a local remote, rclone skips directories that it may not read, and still reports success.
        if (entries.Count == 0 || kind == VaultFileKind.Pack)
            await Task.Delay(LogDelay, _time, token);
        var log = session.Program.MessagesAfter(mark);
        if (Array.Find(log, line => ProgramErrors.Mentions(line, "failed to open directory")) is { } skipped)
            throw BackendErrors.Unreadable(this, new(kind, ""), skipped);
        if (entries.Count == 0 && _hasConfig)
            await RequireVaultAsync(session, token);
        return entries;
    }

    private async Task RequireVaultAsync(RcloneSession session, CancellationToken cancellationToken)
    {
        try
        {
            await session.Rest.LoadAsync(VaultFile.Config, cancellationToken);
        }
        catch (HoldfastException missing) when (missing.Kind == ErrorKind.NotFound)
        {
            throw BackendErrors.Unreachable(this, "the remote no longer has the vault's config");
        }
    }

    private static async Task<bool> AsResult(Task task)
    {
        await task;
        return true;
    }

    private Task<bool> ChangeAsync(VaultFile file, Func<RcloneSession, Task> change, CancellationToken token) =>
        RunAsync(file, isChange: true, session => AsResult(change(session)), token);

    private Task<T> RunAsync<T>(
        VaultFile file,
        bool isChange,
        Func<RcloneSession, Task<T>> operation,
        CancellationToken cancellationToken
    ) =>
        _sessions.UseAsync(
            file.Kind,
            async session =>
            {
                var mark = session.Program.MessageCount;
                try
                {
                    return await operation(session);
                }
                catch (ObjectDisposedException error)
                {
                    throw BackendErrors.Unreachable(this, "rclone was restarted", error);
                }
                catch (HoldfastException error) when (error.Code == "vault.unreachable")
                {
                    if (error.InnerException is not null) // Not an HTTP status: the connection broke or stalled.
                        session.Abandon();
                    await Task.Delay(LogDelay, _time, cancellationToken);
                    throw RcloneErrors.Explain(this, error, file, isChange, session.Program.MessagesAfter(mark));
                }
            },
            cancellationToken
        );
}
