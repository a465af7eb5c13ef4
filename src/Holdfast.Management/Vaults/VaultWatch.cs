using System.Collections.Concurrent;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.Vaults;

/// <summary>Has a node probe each registered vault regularly, and keeps the last results in memory.</summary>
internal sealed class VaultWatch(
    AgentLink agent,
    VaultDesk vaults,
    ClusterFollower follower,
    FormatGuard format,
    Action changed,
    TimeProvider time
)
{
    private const int MaxParallel = 8;
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ConfirmAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<Target, Result> _results = new();
    private readonly Dictionary<Target, (Task Probe, long Started)> _running = [];
    private Task _vaultsChanged = vaults.Changed;
    private int _version;

    /// <summary>Gets a number that grows whenever the outcome of a vault's probes changes.</summary>
    public int Version => Volatile.Read(ref _version);

    /// <summary>Gets whether the cluster's record format can store the trigger <c>vault-unreachable</c>.</summary>
    public bool HasOwnTrigger { get; private set; }

    public (VaultStatus Status, string? Reason) StatusOf(VaultRecord vault) =>
        _results.TryGetValue(new(vault), out var result) ? (result.Status, result.Reason) : (VaultStatus.Unknown, null);

    /// <summary>Since when every probe has timed out; null if the vault answers, or has failed with an error.</summary>
    public DateTimeOffset? SlowSince(VaultRecord vault) => _results.GetValueOrDefault(new(vault))?.SlowSince;

    /// <summary>The unreachable vaults among some names, each with the reason.</summary>
    public IReadOnlyList<(string Vault, string Reason)> Unreachable(IEnumerable<string> names) =>
        [
            .. from name in names
            join vault in vaults.All on name equals vault.Name
            let probe = StatusOf(vault)
            where probe.Status == VaultStatus.Unreachable
            select (name, probe.Reason!),
        ];

    /// <summary>Whether a location is registered, and unreachable under each of its names.</summary>
    public bool IsUnreachableAt(string location) =>
        vaults.All.Where(vault => vault.Location == location).ToList() is { Count: > 0 } aliases
        && aliases.All(vault => StatusOf(vault).Status == VaultStatus.Unreachable);

    public VaultInfo Annotate(VaultInfo info) =>
        vaults.All.FirstOrDefault(vault => vault.Name == info.Name) is { } known
        && StatusOf(known) is var (status, reason)
            ? info with
            {
                Status = status,
                StatusReason = reason,
            }
            : info;

    /// <summary>Starts the probes that are due. A vault that hangs does not delay the others.</summary>
    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        foreach (var (target, (probe, _)) in _running.Where(entry => entry.Value.Probe.IsCompleted).ToList())
        {
            _running.Remove(target);
            await probe;
        }

        if (_vaultsChanged.IsCompleted)
        {
            _vaultsChanged = vaults.Changed;
            Reconsider();
        }

        var all = follower.Status is null ? [] : vaults.All;
        var due = all.Where(vault => TimeUntilDue(vault, all.Length) <= TimeSpan.Zero);
        foreach (var vault in due.OrderBy(vault => _results.GetValueOrDefault(new(vault))?.Started))
        {
            if (_running.Count < MaxParallel && !_running.ContainsKey(new(vault)))
                _running[new(vault)] = (ProbeAsync(vault, confirm: true, cancellationToken), time.GetTimestamp());
        }

        var next = all.Select(vault => TimeUntilDue(vault, all.Length)).Append(Feed.Rule.Refresh).Min();
        return next > TimeSpan.Zero ? next : Tick;
    }

    /// <summary>Probes a vault now, because a user asked.</summary>
    /// <exception cref="HoldfastException">Code <c>vault.not-found</c>.</exception>
    public Task ProbeAsync(string name, CancellationToken cancellationToken) =>
        ProbeAsync(vaults.Require(name), confirm: false, cancellationToken);

    private TimeSpan TimeUntilDue(VaultRecord vault, int vaultCount)
    {
        long? started =
            _running.TryGetValue(new(vault), out var running) ? running.Started
            : _results.GetValueOrDefault(new(vault)) is { IsOutdated: false } last ? last.Started
            : null;
        return started is { } since
            ? VaultProbeTiming.IntervalOf(vault.Location, vaultCount) - time.GetElapsedTime(since)
            : TimeSpan.Zero;
    }

    // A vault may have been initialized, or given a new login.
    private void Reconsider()
    {
        var registered = vaults.All.Select(vault => new Target(vault)).ToHashSet();
        foreach (var (target, result) in _results)
        {
            if (!registered.Contains(target))
                _results.TryRemove(target, out _);
            else if (result.Status != VaultStatus.Reachable)
                _results.TryUpdate(target, result with { IsOutdated = true }, result);
        }
    }

    private async Task ProbeAsync(VaultRecord vault, bool confirm, CancellationToken cancellationToken)
    {
        var known = (StatusOf(vault), SlowSince(vault));
        var before = StatusOf(vault).Status;
        var result = await AskAsync(vault, cancellationToken);
        if (confirm && result.Status == VaultStatus.Unreachable && before != VaultStatus.Unreachable)
        {
            // One failure may be no more than the restart of an agent.
            await Task.Delay(ConfirmAfter, time, cancellationToken);
            result = await AskAsync(vault, cancellationToken);
        }

        if (result.Status == VaultStatus.Unreachable && !HasOwnTrigger)
            HasOwnTrigger = await format.IsReachedAsync(cancellationToken);
        _results.AddOrUpdate(new(vault), result, (_, other) => other.Started > result.Started ? other : result);
        if (result.Status == VaultStatus.Reachable && before == VaultStatus.Unreachable)
            vaults.Outdate(vault.Name);
        if (known != (StatusOf(vault), SlowSince(vault)))
        {
            Interlocked.Increment(ref _version);
            changed();
        }
    }

    private async Task<Result> AskAsync(VaultRecord vault, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        using var limit = new CancellationTokenSource(TimeLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var request = new LookRequest(LookKind.Probe, vault.Location);
            await agent.DownloadAsync(NodeVaultApi.Look.At(vaults.NodeFor(vault)), request, either.Token);
            return new(started, VaultStatus.Reachable);
        }
        catch (HoldfastException older) when (older.Code == "request.invalid")
        {
            return new(started, VaultStatus.Unknown); // A node of the first release cannot probe.
        }
        catch (Exception error) when (error is HoldfastException or HttpRequestException or IOException)
        {
            return new(started, VaultStatus.Unreachable, error.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new(started, VaultStatus.Unreachable, $"It did not answer within {Durations.Format(TimeLimit)}.")
            {
                SlowSince =
                    StatusOf(vault).Status == VaultStatus.Unreachable ? SlowSince(vault) : time.GetUtcNow() - TimeLimit,
            };
        }
    }

    private readonly record struct Target(string Location, string? Node)
    {
        public Target(VaultRecord vault)
            : this(vault.Location, vault.Node) { }
    }

    private sealed record Result(long Started, VaultStatus Status, string? Reason = null, bool IsOutdated = false)
    {
        public DateTimeOffset? SlowSince { get; init; }
    }
}
