using System.Runtime.CompilerServices;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Backends;

/// <summary>Asks again when a vault cannot be reached; every other answer is final.</summary>
/// <param name="inner">The vault; disposed with this.</param>
/// <param name="options">How often and how long.</param>
/// <param name="time">The clock of the waits.</param>
/// <param name="random">The chance in the waits, so that a hundred clients of one server do not come back at the same moment.</param>
public sealed class RetryingBackend(IVaultBackend inner, RetryOptions options, TimeProvider time, Random? random = null) : IVaultBackend
{
    private readonly Random _random = random ?? Random.Shared;
    private volatile bool _hasConfig;

    /// <summary>Gets whether a vault that was never there fails at once.</summary>
    public bool WaitsOnlyOnceOpened { get; init; }

    /// <summary>Is called before each wait: what happened, and how long the wait is. A progress view says so to whoever looks at it.</summary>
    public event Action<HoldfastException, TimeSpan>? Waiting;

    /// <inheritdoc/>
    public string Location => inner.Location;

    /// <inheritdoc/>
    public int WritesAtOnce => inner.WritesAtOnce;

    /// <inheritdoc/>
    public bool ShowsAtOnce => inner.ShowsAtOnce;

    /// <inheritdoc/>
    public Task CreateAsync(CancellationToken cancellationToken) => AgainAsync(() => inner.CreateAsync(cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async Task SaveAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        var attempts = 0;
        try
        {
            await AgainAsync(() =>
            {
                attempts++;
                return inner.SaveAsync(file, content, cancellationToken);
            }, cancellationToken);
        }
        catch (HoldfastException exists) when (exists.Code == "vault.file-exists" && attempts > 1)
        {
            // The attempt before may have succeeded and only its answer was lost: then what is there is ours.
            var present = await LoadAsync(file, cancellationToken);
            if (!content.Span.SequenceEqual(present)) throw;
        }
    }

    /// <inheritdoc/>
    public Task<byte[]> LoadAsync(VaultFile file, CancellationToken cancellationToken) => AgainAsync(async () =>
    {
        var loading = inner.LoadAsync(file, cancellationToken);
        await AwaitPresentAsync(loading, file.Kind, cancellationToken);
        if (file.Kind == VaultFileKind.Config) _hasConfig = true;
        return await loading;
    }, cancellationToken);

    /// <inheritdoc/>
    public Task ReadAsync(VaultFile file, long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        AgainAsync(() => AwaitPresentAsync(inner.ReadAsync(file, offset, buffer, cancellationToken), file.Kind, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<VaultFileEntry> ListAsync(VaultFileKind kind, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Only until the first entry is out: what was given away cannot be taken back. Back ends that are elsewhere ask for all before that.
        var list = await AgainAsync(async () =>
        {
            var entries = inner.ListAsync(kind, cancellationToken).GetAsyncEnumerator(cancellationToken);
            try
            {
                var first = entries.MoveNextAsync().AsTask();
                await AwaitPresentAsync(first, kind, cancellationToken);
                if (!await first) await RequirePresentAsync(kind, cancellationToken);
                return (Entries: entries, Has: await first);
            }
            catch
            {
                await entries.DisposeAsync();
                throw;
            }
        }, cancellationToken);
        await using var entries = list.Entries;
        for (var has = list.Has; has; has = await entries.MoveNextAsync()) yield return entries.Current;
    }

    /// <inheritdoc/>
    public Task<HashSet<BlobId>> ListIdsAsync(VaultFileKind kind, CancellationToken cancellationToken) =>
        AgainAsync(async () =>
        {
            var listing = inner.ListIdsAsync(kind, cancellationToken);
            await AwaitPresentAsync(listing, kind, cancellationToken);
            if ((await listing).Count == 0) await RequirePresentAsync(kind, cancellationToken);
            return await listing;
        }, cancellationToken);

    /// <inheritdoc/>
    public Task<long?> LengthAsync(VaultFile file, CancellationToken cancellationToken) => AgainAsync(() => inner.LengthAsync(file, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public Task RemoveAsync(VaultFile file, CancellationToken cancellationToken) => AgainAsync(() => inner.RemoveAsync(file, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public bool KeepsDeletedFiles => inner.KeepsDeletedFiles;

    /// <inheritdoc/>
    public bool ReleaseReserve() => inner.ReleaseReserve();

    /// <inheritdoc/>
    public Task<StorageSpace?> SpaceAsync(CancellationToken cancellationToken) =>
        AgainAsync(() => inner.SpaceAsync(cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public Task<int> RemoveLeftoversAsync(DateTimeOffset writtenBefore, CancellationToken cancellationToken) =>
        AgainAsync(() => inner.RemoveLeftoversAsync(writtenBefore, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private async Task AwaitPresentAsync(Task read, VaultFileKind kind, CancellationToken cancellationToken)
    {
        try
        {
            await read;
        }
        catch (HoldfastException missing) when (missing.Kind == ErrorKind.NotFound || missing.Code == "vault.directory-missing")
        {
            await RequirePresentAsync(kind, cancellationToken);
            throw;
        }
    }

    // A server whose disk is not mounted answers that it has no files. Locks and keys come and go anyway.
    private async Task RequirePresentAsync(VaultFileKind kind, CancellationToken cancellationToken)
    {
        if (_hasConfig && kind is VaultFileKind.Pack or VaultFileKind.Index or VaultFileKind.Snapshot && await inner.LengthAsync(VaultFile.Config, cancellationToken) is null)
            throw BackendErrors.Absent(inner);
    }

    private Task AgainAsync(Func<Task> call, CancellationToken cancellationToken) => AgainAsync(async () =>
    {
        await call();
        return true;
    }, cancellationToken);

    private async Task<T> AgainAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        var wait = options.First;
        long? firstFailure = null;
        while (true)
        {
            try
            {
                return await call();
            }
            catch (HoldfastException unreachable) when (unreachable.Code == "vault.unreachable" && (_hasConfig || !WaitsOnlyOnceOpened))
            {
                firstFailure ??= time.GetTimestamp();
                var pause = wait * (0.5 + _random.NextDouble() / 2);
                if (time.GetElapsedTime(firstFailure.Value) + pause > options.GiveUpAfter) throw;
                Waiting?.Invoke(unreachable, pause);
                await Task.Delay(pause, time, cancellationToken);
                wait = wait * 2 < options.Longest ? wait * 2 : options.Longest;
            }
        }
    }
}
