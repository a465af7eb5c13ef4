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
internal sealed class VaultLister(
    VaultDesk vaults,
    VaultWatch probes,
    PresenceStore presence,
    RepositoryDatabase repository,
    TimeProvider time
)
{
    /// <summary>A listing that takes longer is slow, and no report waits for it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private const int MaxParallel = 4;

    // Listing a busy vault takes at most a twentieth of the time.
    private const int RestFactor = 20;
    private static readonly TimeSpan TimerSlack = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Listing> _listings = new();

    // When the oldest listing without an answer was requested.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _unanswered = new();
    private readonly Dictionary<string, Task> _running = [];
    private static readonly SemaphoreSlim Slots = new(MaxParallel);

    public VaultState StateOf(VaultSource source)
    {
        var last = _listings.GetValueOrDefault(source.Location);
        DateTimeOffset? overdue =
            _unanswered.TryGetValue(source.Location, out var asked) && time.GetUtcNow() - asked >= Patience - TimerSlack
                ? asked
                : null;
        var failure = last is not null && IsOnlySlow(source) ? null : Unreachable(source);
        return new(source.Location, source.RegisteredName)
        {
            Aliases = source.Aliases,
            Listed = last?.Listed,
            ListedOn = last?.Nodes ?? [],
            ListedRuns = (last?.Source.Runs ?? []).ToHashSet(),
            Damage = last?.Damage,
            FailedTests = last?.FailedTests,
            Expected = source.IsOfPolicy ? presence.Of(source.Access[0]) : null,
            ComparisonProblem = last?.ComparisonProblem,
            SlowSince = source.Access.Select(probes.SlowSince).Append(overdue).Min(),
            Problem = failure ?? (last is null ? "It has not been listed yet." : last.Problem),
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
            || (Unreachable(source) is not null && !IsOnlySlow(source)) // So that it is listed as soon as it returns.
        )
            return true;
        var age = time.GetElapsedTime(last.Started);
        return age > (last.Problem is null && !_unanswered.ContainsKey(source.Location) ? Interval : RetryInterval)
            || (IsBehind(source) && age > last.Took * RestFactor);
    }

    /// <summary>The time until its next regular listing; zero unless the last one is complete and current.</summary>
    public TimeSpan TimeUntilDue(VaultSource source) =>
        StateOf(source) is { Problem: null, ComparisonProblem: null, SlowSince: null }
        && !IsListing(source)
        && !IsBehind(source)
        && !_unanswered.ContainsKey(source.Location)
        && _listings.TryGetValue(source.Location, out var last)
            ? Interval - time.GetElapsedTime(last.Started)
            : TimeSpan.Zero;

    /// <summary>Ends when a listing that began after this call has ended. It throws only when cancelled.</summary>
    public Task ListAsync(VaultSource source, CancellationToken cancellationToken)
    {
        if (Unreachable(source) is not null)
        {
            // It may come back with other content, so it is listed again then.
            if (IsOnlySlow(source) && source.Access.Min(probes.SlowSince) is { } since)
                _unanswered.TryAdd(source.Location, since);
            else
                _listings.TryRemove(source.Location, out _);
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
            _unanswered.TryAdd(source.Location, time.GetUtcNow());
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

    private bool IsOnlySlow(VaultSource source) =>
        source.Access.All(access =>
            probes.StatusOf(access).Status != VaultStatus.Unreachable || probes.SlowSince(access) is not null
        );

    private async Task RefreshAsync(VaultSource source, CancellationToken cancellationToken)
    {
        var (started, now) = (time.GetTimestamp(), time.GetUtcNow());
        var working = started;
        List<string> nodes = [];
        string? problem = null;
        VaultDamageInfo? damage = null;
        Dictionary<string, DateTimeOffset> failedTests = [];
        try
        {
            await repository.Snapshots.RefreshAsync(source.Location, ListOnEachNodeAsync, now, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code.StartsWith("repository.", StringComparison.Ordinal))
        {
            _listings.TryRemove(source.Location, out _); // It is listed again once the database is back.
            return;
        }
        catch (HoldfastException error) when (IsTimeout(error) && _listings.ContainsKey(source.Location))
        {
            return; // The last listing stands, and the request stays unanswered.
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            problem = error.Message;
        }

        var comparisonProblem = problem is null ? await CompareAsync(source, now, cancellationToken) : null;
        _listings[source.Location] = new(
            source,
            started,
            time.GetElapsedTime(working),
            problem is null ? now : null,
            nodes,
            problem,
            damage,
            failedTests,
            comparisonProblem
        );
        _unanswered.TryRemove(source.Location, out _);

        // A back end that gives up on a silent server has its own error.
        bool IsTimeout(HoldfastException error) =>
            error.Code == "look.timeout" || source.Access.Any(access => probes.SlowSince(access) is not null);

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
                    damage ??= page.Damage;
                    foreach (var (snapshot, at) in page.FailedTests?.AsEnumerable() ?? [])
                        failedTests[snapshot] = at;
                    yield return page;
                }

                nodes.Add(node);
            }
        }
    }

    /// <returns>Why the vault could not be compared with its expected restore points, or null.</returns>
    private async Task<string?> CompareAsync(VaultSource source, DateTimeOffset now, CancellationToken token)
    {
        if (!source.IsOfPolicy && presence.Of(source.Access[0]) is not { Claims.Count: > 0 })
            return null;
        try
        {
            // A loss also ends by time alone.
            var digest = await repository.Snapshots.DigestAsync(source.Location, token);
            var fingerprint = $"{digest} {now.UtcTicks / Interval.Ticks} {string.Join(' ', source.LogRuns)}";
            await presence.CompareAsync(source.Access[0], fingerprint, token);
            return null;
        }
        catch (Exception error) when (!token.IsCancellationRequested)
        {
            return error.Message;
        }
    }

    private sealed record Listing(
        VaultSource Source,
        long Started,
        TimeSpan Took,
        DateTimeOffset? Listed,
        IReadOnlyList<string> Nodes,
        string? Problem,
        VaultDamageInfo? Damage,
        IReadOnlyDictionary<string, DateTimeOffset> FailedTests,
        string? ComparisonProblem
    );
}
