using System.Collections.Concurrent;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Coverage;

/// <summary>
/// Keeps the catalog fresh enough for coverage. A job's result does not say what its snapshot holds, so a vault is
/// listed after its jobs have run. Only what this instance of the service has listed is trusted.
/// </summary>
internal sealed class VaultLister(VaultDesk vaults, VaultWatch probes, RepositoryDatabase repository, TimeProvider time)
{
    private const int MaxParallel = 4;

    // Listing a busy vault takes at most a twentieth of the time.
    private const int RestFactor = 20;
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Listing> _listings = new();
    private readonly Dictionary<string, Task> _running = [];
    private static readonly SemaphoreSlim Slots = new(MaxParallel);

    public VaultState StateOf(VaultSource source)
    {
        var last = _listings.GetValueOrDefault(source.Location);
        return new(source.Location, source.RegisteredName)
        {
            Listed = last?.Listed,
            ListedOn = last?.Nodes ?? [],
            Problem = Unreachable(source) ?? (last is null ? "It has not been listed yet." : last.Problem),
        };
    }

    /// <summary>Whether there is an outcome for it, good or bad.</summary>
    public bool WasTried(VaultSource source) =>
        _listings.ContainsKey(source.Location) || Unreachable(source) is not null;

    /// <summary>Whether a job has changed it since it was listed.</summary>
    public bool IsBehind(VaultSource source) =>
        _listings.GetValueOrDefault(source.Location) is not { } last || source.Runs.Except(last.Source.Runs).Any();

    public bool IsDue(VaultSource source)
    {
        if (
            _listings.GetValueOrDefault(source.Location) is not { } last
            || !last.Source.Access.SequenceEqual(source.Access)
        )
            return true;
        var age = time.GetElapsedTime(last.Started);
        return age > (last.Problem is null ? Interval : RetryInterval)
            || (IsBehind(source) && age > last.Took * RestFactor);
    }

    /// <summary>Ends when a listing that began after this call has ended. It throws only when cancelled.</summary>
    public Task ListAsync(VaultSource source, CancellationToken cancellationToken)
    {
        if (Unreachable(source) is not null)
        {
            _listings.TryRemove(source.Location, out _); // It may come back with other content.
            return Task.CompletedTask;
        }

        var asked = time.GetTimestamp();
        lock (_running)
        {
            var previous = _running.GetValueOrDefault(source.Location) ?? Task.CompletedTask;
            return _running[source.Location] = AfterAsync(previous);
        }

        async Task AfterAsync(Task previous)
        {
            await previous;
            await Task.Yield();
            if (_listings.GetValueOrDefault(source.Location)?.Started > asked)
                return;
            await Slots.WaitAsync(cancellationToken);
            try
            {
                await RefreshAsync(source, cancellationToken);
            }
            finally
            {
                Slots.Release();
            }
        }
    }

    public bool IsListing(VaultSource source)
    {
        lock (_running)
            return _running.GetValueOrDefault(source.Location) is { IsCompleted: false };
    }

    private string? Unreachable(VaultSource source) =>
        source.Access.Select(probes.StatusOf).FirstOrDefault(probe => probe.Status == VaultStatus.Unreachable).Reason;

    private async Task RefreshAsync(VaultSource source, CancellationToken cancellationToken)
    {
        var (started, now) = (time.GetTimestamp(), time.GetUtcNow());
        var working = started;
        List<string> nodes = [];
        string? problem = null;
        try
        {
            await repository.Snapshots.RefreshAsync(source.Location, ListOnEachNodeAsync, now, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code.StartsWith("repository.", StringComparison.Ordinal))
        {
            _listings.TryRemove(source.Location, out _); // It is listed again once the database is back.
            return;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            problem = error.Message;
        }

        _listings[source.Location] = new(
            source,
            started,
            time.GetElapsedTime(working),
            problem is null ? now : null,
            nodes,
            problem
        );

        async IAsyncEnumerable<CatalogDelta> ListOnEachNodeAsync(IReadOnlyList<CatalogRange> known)
        {
            working = time.GetTimestamp(); // Waiting for another listing is no reason to rest longer.
            foreach (var access in source.Access)
            {
                var node = vaults.NodeFor(access);
                var pages = vaults.ListChangesAsync(access with { Node = node }, known, cancellationToken);
                await foreach (var page in pages)
                {
                    if (page.Entries.Any(entry => entry.Facts is null))
                        problem = "The node that lists it runs an earlier release.";
                    yield return page;
                }

                nodes.Add(node);
            }
        }
    }

    private sealed record Listing(
        VaultSource Source,
        long Started,
        TimeSpan Took,
        DateTimeOffset? Listed,
        IReadOnlyList<string> Nodes,
        string? Problem
    );
}
