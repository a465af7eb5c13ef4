using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Which lock a worker takes.</summary>
internal enum VaultUse
{
    /// <summary>A shared lock, to add or to check.</summary>
    Shared,

    /// <summary>An exclusive lock, to remove or rewrite.</summary>
    Exclusive,

    /// <summary>A shared lock if the vault can store one. A full or read-only vault must still be readable.</summary>
    Read,

    /// <summary>No lock, because the work takes its own.</summary>
    None,
}

/// <summary>The vault of a job, opened and locked for its worker.</summary>
internal sealed class WorkerVault : IAsyncDisposable
{
    private const int ShortIdLength = 10;

    // A lock whose owner lost power is stale after half an hour, where no ledger says so sooner: a worker that gave up before would fail for nothing.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(40);

    private readonly OpenedVault _opened;
    private readonly VaultLock? _lock;
    private readonly CancellationTokenSource _working;

    private WorkerVault(OpenedVault opened, VaultLock? held, CancellationToken stop)
    {
        (_opened, _lock) = (opened, held);
        _working = CancellationTokenSource.CreateLinkedTokenSource(stop, held?.Lost ?? default);
    }

    public VaultRepository Repository => _opened.Repository;

    public bool IsLocked => _lock is not null;

    public VaultLock Lock => _lock ?? throw new InvalidOperationException("The vault was opened for reading without a lock.");

    /// <summary>Gets the token of the work: the worker shall stop, or its lock is lost.</summary>
    public CancellationToken Working => _working.Token;

    /// <summary>Opens the vault and waits for the lock.</summary>
    /// <param name="asItIs">Whether everything is asked of the vault itself: who looks whether it is whole must not look at copies.</param>
    public static Task<WorkerVault> OpenAsync(JobVault vault, WorkerAssignment assignment, VaultUse use, WorkerTalk talk, TimeProvider time, CancellationToken stop, bool asItIs = false) =>
        talk.PhaseAsync("open vault", () => OpenNowAsync(vault, assignment, use, talk, time, asItIs, stop));

    /// <summary>Whether this vault's lock appears at another location. False if that does not answer.</summary>
    public async Task<bool> IsAlsoAtAsync(string location, WorkerAssignment assignment, TimeProvider time)
    {
        try
        {
            var logins = VaultLogin.EnvironmentOf(assignment.Logins, location, Environment.GetEnvironmentVariable);
            VaultConnectOptions options = new() { Time = time, Environment = logins, Retry = null };
            await using var other = VaultBackends.Open(VaultUrl.Parse(location), options);
            return await Lock.AppearsInAsync(other, Working);
        }
        catch (HoldfastException)
        {
            return false;
        }
    }

    private static async Task<WorkerVault> OpenNowAsync(JobVault vault, WorkerAssignment assignment, VaultUse use, WorkerTalk talk, TimeProvider time, bool asItIs, CancellationToken stop)
    {
        var place = vault.Location;
        var url = VaultUrl.Parse(place);
        var cache = asItIs ? null : VaultCache.FolderIn(assignment.Cache);
        var backend = VaultCache.Before(VaultBackends.Open(url, new VaultConnectOptions
        {
            UploadBytesPerSecond = assignment.BytesPerSecond, DownloadBytesPerSecond = assignment.ReadBytesPerSecond, Time = time, Environment = VaultLogin.EnvironmentOf(assignment.Logins, place, Environment.GetEnvironmentVariable),
        }), url, cache, time);
        VaultOptions options = new()
        {
            KeyCache = KeyCaching.Of(vault.KeyCache),
            IndexCache = VaultCache.IndexIn(cache),
            Locking = new()
            {
                RetryFor = LongestWait,
                OnWait = (held, _) => talk.Log($"waiting: {held.Message}"),
                Party = assignment.Party is { } name ? new(name, talk.IsOverAsync) : null,
            },
        };
        var password = () => PasswordFiles.Read(vault.PasswordFile, assignment.Logins);
        var warn = (string warning) => talk.Log($"warning: {warning}");
        var opened = await OpenedVault.OpenAsync(backend, password, options, warn, stop);
        try
        {
            // A restore must work from whichever vault is left.
            if (use != VaultUse.Read && vault.Key == "vault") RequireExpected(opened.Repository, assignment, talk);
            var held = use switch
            {
                VaultUse.Shared => await VaultLock.ShareAsync(opened.Repository, time, stop),
                VaultUse.Exclusive => await VaultLock.ExcludeAsync(opened.Repository, time, stop),
                VaultUse.Read => await ReadLock.TakeAsync(opened.Repository, warn, time, stop),
                _ => null,
            };
            return new(opened, held, stop);
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    private static void RequireExpected(VaultRepository vault, WorkerAssignment assignment, WorkerTalk talk)
    {
        if (assignment.ExpectedVault is not { } expected) return;
        var id = string.Concat(vault.Config.Id.Take(ShortIdLength));
        talk.VaultFound(id);
        if (expected.Ids.IsEmpty || expected.Ids.Contains(id)) return;
        throw new HoldfastException(
            ErrorKind.Invalid,
            "resource.data-different",
            $"The job expects vault {string.Join(" or ", expected.Ids)}, but found vault {id}. "
                + "Mount the right storage, "
                + $"or run 'holdfast resource accept-data {assignment.Job} {expected.Resource}'.");
    }

    /// <summary>Does the work, and says so when the lock was lost on the way.</summary>
    /// <exception cref="HoldfastException">Code <c>vault.lock-lost</c>, or what the work throws.</exception>
    public async Task<T> WhileLockedAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (OperationCanceledException) when (_lock is { Lost.IsCancellationRequested: true })
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "vault.lock-lost",
                $"The lock on vault {Repository.Backend.Location} was lost.",
                "The run resumes from its checkpoint.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _working.Dispose();
        if (_lock is not null) await _lock.DisposeAsync();
        await _opened.DisposeAsync();
    }
}
