using System.Runtime.CompilerServices;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Locks;

/// <summary>A lock on a vault that is kept fresh until it is disposed: a lease, as restic's processes see it too.</summary>
/// <remarks>
/// Who writes shares the vault with others and takes a shared lock; who removes takes an exclusive one. Before a snapshot is written, and again before
/// anything is removed, the owner asks <see cref="EnsureHeldAsync"/>: a lock that was taken away or could not be refreshed means that a prune may have run
/// meanwhile. So a snapshot is written only when no prune ran since its backup began.
/// </remarks>
public sealed class VaultLock : IAsyncDisposable
{
    private readonly VaultRepository _vault;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly PeriodicTimer _refreshing;
    private readonly SemaphoreSlim _gate = new(1);
    private readonly Task _keeping;

    private readonly LivenessSignal _asked = new();
    private LockRecord _record;
    private string _name;
    private long _refreshed;

    private VaultLock(VaultRepository vault, TimeProvider time, LockRecord record, string name, long refreshed)
    {
        (_vault, _time, _record, _name, _refreshed) = (vault, time, record, name, refreshed);
        Written = refreshed;
        _refreshing = new(LockRules.RefreshEvery, time);
        _keeping = KeepAsync();
    }

    /// <summary>Gets the token that is cancelled when the lock is lost: nothing may be removed or recorded any more.</summary>
    public CancellationToken Lost => _lost.Token;

    internal LockKind Kind => _record.Kind;

    internal string Name => _name;

    /// <summary>Gets the timestamp from which others could see it.</summary>
    internal long Written { get; }

    /// <summary>Takes a lock that is shared with others that read or add.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c> says by whom.</exception>
    public static Task<VaultLock> ShareAsync(VaultRepository vault, TimeProvider time, CancellationToken token) =>
        new LockRequest(vault, LockKind.Shared, time).TakeAsync(token);

    /// <summary>Takes a shared lock, or reports an overdue brief lock and returns null.</summary>
    public static Task<VaultLock?> ShareUnlessOverdueAsync(
        VaultRepository vault, Action<string> onOverdue, TimeProvider time, CancellationToken token) =>
        new LockRequest(vault, LockKind.Shared, time).TakeAsync(onOverdue, token);

    /// <summary>Takes a lock that nobody shares, to remove or rewrite.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c> says by whom.</exception>
    public static Task<VaultLock> ExcludeAsync(VaultRepository vault, TimeProvider time, CancellationToken token) =>
        new LockRequest(vault, LockKind.Exclusive, time).TakeAsync(token);

    /// <summary>Takes an exclusive lock to change a few snapshots. Others wait for it, and a prune goes on.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c> says by whom.</exception>
    public static Task<VaultLock> ExcludeBrieflyAsync(
        VaultRepository vault, TimeProvider time, CancellationToken token) =>
        new LockRequest(vault, LockKind.Brief, time) { Patience = LockRules.BriefPatience }.TakeAsync(token);

    /// <summary>Removes locks whose owner is gone, or all of them. Pins are kept.</summary>
    /// <returns>How many were removed.</returns>
    public static async Task<int> UnlockAsync(VaultRepository vault, bool all, TimeProvider time, CancellationToken cancellationToken)
    {
        var removed = 0;
        await foreach (var (name, _) in FindRemovableAsync(vault, all, time, cancellationToken))
        {
            await LockFiles.RemoveAsync(vault, name, cancellationToken);
            removed++;
        }

        return removed;
    }

    /// <summary>Lists the locks that <see cref="UnlockAsync"/> would remove. An unreadable one has no holder.</summary>
    public static async IAsyncEnumerable<(string Name, string? Holder)> FindRemovableAsync(VaultRepository vault, bool all, TimeProvider time, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (all)
        {
            await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Lock, cancellationToken))
            {
                var record = entry.Length > 0 ? await LockFiles.TryLoadAsync(vault, entry.File, cancellationToken) : null;
                if (record?.Pin is null) yield return (entry.File.Name, HolderOf(record));
            }

            yield break;
        }

        foreach (var (name, record) in await LockFiles.ListAsync(vault, cancellationToken))
        {
            if (IsStale(record, time)) yield return (name, HolderOf(record));
        }

        static string? HolderOf(LockRecord? record) => record is null ? null : $"process {record.Pid} on {record.Hostname}";
    }

    /// <summary>Finds the lock files that cannot be read. They block exclusive locks until all locks are removed.</summary>
    public static async Task<IReadOnlyList<VaultFile>> FindUnreadableAsync(VaultRepository vault, CancellationToken token) =>
        (await LockFiles.ScanAsync(vault, token)).Unreadable;

    /// <summary>Makes sure that it is held still.</summary>
    /// <exception cref="HoldfastException"><c>lock.lost</c>.</exception>
    public async Task EnsureHeldAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            if (!_lost.IsCancellationRequested && IsRecent && await IsInPlaceAsync(cancellationToken)) return;
        }
        finally
        {
            _gate.Release();
        }

        await _lost.CancelAsync();
        throw LostError();
    }

    /// <summary>Does work that ends when the lock is lost.</summary>
    /// <exception cref="HoldfastException"><c>lock.lost</c>, or what the work throws.</exception>
    public async Task<T> WhileHeldAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Lost);
        try
        {
            return await work(either.Token);
        }
        catch (OperationCanceledException) when (_lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw LostError();
        }
    }

    /// <summary>Does work that ends when the lock is lost.</summary>
    /// <exception cref="HoldfastException"><c>lock.lost</c>, or what the work throws.</exception>
    public Task WhileHeldAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken) => WhileHeldAsync(async token =>
    {
        await work(token);
        return true;
    }, cancellationToken);

    /// <summary>Whether other storage is this vault under another name. A duplicate has the same ID.</summary>
    public async Task<bool> AppearsInAsync(IVaultBackend other, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken); // A refresh gives the lock another name.
        try
        {
            return await other.LengthAsync(new(VaultFileKind.Lock, _name), cancellationToken) is not null;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Gives it back.</summary>
    public async ValueTask DisposeAsync()
    {
        _refreshing.Dispose(); // Ends the wait for the next time without an exception, which would be most of what ending takes.
        await _ended.CancelAsync();
        await _keeping;
        try
        {
            await LockFiles.RemoveAsync(_vault, _name, CancellationToken.None);
        }
        catch (HoldfastException)
        {
            // Whatever ended the work must be told, not this: a lock that stays is stale once this process has ended.
        }

        _asked.Dispose();
        _lost.Dispose();
        _ended.Dispose();
        _gate.Dispose();
    }

    private VaultFile File => new(VaultFileKind.Lock, _name);

    // Both clocks: the monotonic one stands still while the machine sleeps, the other can be set.
    private bool IsRecent => _time.GetElapsedTime(_refreshed) < LockRules.LostAfter && _time.GetUtcNow() - _record.Time < LockRules.LostAfter;

    // A damaged exclusive lock no longer keeps backups out, so its owner must stop.
    private async Task<bool> IsInPlaceAsync(CancellationToken cancellationToken) => _record.Exclusive
        ? await LockFiles.TryLoadAsync(_vault, File, cancellationToken) is not null
        : await _vault.Backend.LengthAsync(File, cancellationToken) is not null;

    private HoldfastException LostError() => new(ErrorKind.Conflict, "lock.lost",
        $"The lock on the vault {_vault.Backend.Location} was lost: it was removed or damaged, or could not be refreshed for {LockRules.LostAfter.TotalMinutes:0} minutes.", "Run the command again. Data that is already in the vault is reused.");

    /// <summary>Writes a lock without looking for others.</summary>
    internal static async Task<VaultLock> WriteAsync(
        VaultRepository vault, LockKind kind, LockParty? party, TimeProvider time, CancellationToken token)
    {
        // Before the lock is there: somebody may ask at once.
        using var asking = new LivenessSignal();
        var asked = time.GetTimestamp();
        var record = LockOwner.Record(exclusive: false, time.GetUtcNow()).As(kind)
            with { Party = party?.Name };
        return new(vault, time, record, await LockFiles.SaveAsync(vault, record, token), asked);
    }

    internal static bool IsStale(LockRecord record, TimeProvider time) =>
        LockRules.IsStale(record, time.GetUtcNow(), LockOwner.Host, LockOwner.IsRunning);

    private async Task KeepAsync()
    {
        try
        {
            while (await _refreshing.WaitForNextTickAsync())
            {
                if (await TryRefreshAsync()) continue;
                await _lost.CancelAsync();
                return;
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>False: the lock is lost. A vault that cannot be reached is asked again until it is too late.</summary>
    private async Task<bool> TryRefreshAsync()
    {
        await _gate.WaitAsync(_ended.Token);
        try
        {
            var asked = _time.GetTimestamp();
            if (!IsRecent || !await IsInPlaceAsync(_ended.Token)) return false;
            var before = _name;
            var record = _record with { Time = _time.GetUtcNow() };
            // Not cut short: a lock file whose name nobody knows would stand until it is stale.
            _name = await LockFiles.SaveAsync(_vault, record, CancellationToken.None);
            (_record, _refreshed) = (record, asked);
            await LockFiles.RemoveAsync(_vault, before, CancellationToken.None);
            return true;
        }
        catch (HoldfastException)
        {
            return IsRecent;
        }
        finally
        {
            _gate.Release();
        }
    }
}
