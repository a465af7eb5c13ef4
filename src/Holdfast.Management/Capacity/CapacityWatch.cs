using System.Collections.Concurrent;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Reports;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Alerts;
using Holdfast.Management.Fleet;
using Holdfast.Management.Vaults;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Capacity;

/// <summary>Measures the size and free space of every vault, hourly and after a job, and raises its alerts.</summary>
internal sealed partial class CapacityWatch(
    VaultDesk vaults,
    VaultWatch probes,
    FleetWatch fleet,
    CapacityHistory history,
    AlertService alerts,
    TimeProvider time,
    ILogger<CapacityWatch> logger
)
{
    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan AlertInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<VaultRecord, Measurement> _measurements = new();
    private readonly ConcurrentDictionary<string, long> _lastUsed = new();
    private readonly ConcurrentDictionary<string, long?> _rates = new();
    private readonly ConcurrentDictionary<string, VaultCapacity> _unsaved = new();
    private long? _fleetMeasured;

    /// <summary>Gets all vaults as last measured, without their growth.</summary>
    public IReadOnlyList<VaultCapacity> Latest =>
        [.. vaults.All.Select(Describe).Concat(FleetCapacity.Of(fleet.Latest, time.GetUtcNow())).Select(WithTrend)];

    public IReadOnlyList<VaultCapacity> Registered => [.. vaults.All.Select(Describe).Select(WithTrend)];

    /// <summary>Gets whether every vault has been tried since the service started.</summary>
    public bool IsSettled =>
        vaults.All.All(vault =>
            _measurements.ContainsKey(vault) || probes.StatusOf(vault).Status == VaultStatus.Unreachable
        )
        && (fleet.Latest is { Server: null } || _fleetMeasured is not null)
        && _unsaved.IsEmpty;

    public void MarkUsed(string location) => _lastUsed[location] = time.GetTimestamp();

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        foreach (var removed in _measurements.Keys.Except(vaults.All))
            _measurements.TryRemove(removed, out _);

        // One at a time, the longest wait first, because a measurement lists every file of the vault.
        if (vaults.All.Where(IsDue).MinBy(vault => _measurements.GetValueOrDefault(vault)?.Started ?? 0) is { } due)
            await MeasureAsync(due, cancellationToken);
        MeasureFleet();
        await SaveAsync(cancellationToken);
        if (fleet.Latest is null)
            return Tick; // The alerts about the fleet would close.

        var open = alerts.State.Alerts.Values.Where(alert => alert is { Holds: true, Source: CapacitySignals.Source });
        var signals = CapacitySignals.Of(Latest, [.. open.Select(alert => alert.Signal)], _rates.ContainsKey);
        await alerts.TellAsync(new AlertInput.Observed(CapacitySignals.Source, signals), cancellationToken);
        return !_unsaved.IsEmpty ? Tick
            : fleet.Latest.Exists && !vaults.All.Any(vault => IsDueAfter(vault, AlertInterval)) ? AlertInterval
            : Feed.Lookahead.Pause(pause => !vaults.All.Any(vault => IsDueAfter(vault, pause)), Tick);
    }

    private bool IsDue(VaultRecord vault) => IsDueAfter(vault, TimeSpan.Zero);

    private bool IsDueAfter(VaultRecord vault, TimeSpan pause)
    {
        if (probes.StatusOf(vault).Status != VaultStatus.Reachable)
            return false;
        if (!_measurements.TryGetValue(vault, out var last))
            return true;
        var age = time.GetElapsedTime(last.Started) + pause;
        var isOutdated =
            _lastUsed.GetValueOrDefault(vault.Location) > last.Started
            || (last.Result.SizeBytes is null && age >= RetryInterval);
        return age >= Interval || (isOutdated && last.Budget.After(age).IsAvailable);
    }

    private async Task MeasureAsync(VaultRecord vault, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        VaultCapacity result;
        try
        {
            var usage = await vaults.LookAsync(
                ListingHelpers.MeasureVault,
                vault,
                null,
                new(LookKind.Usage),
                cancellationToken
            );
            _unsaved[vault.Name] = result = new(vault.Name, time.GetUtcNow(), usage.SizeBytes, usage.FreeBytes)
            {
                TotalBytes = usage.TotalBytes,
            };
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogNotMeasured(logger, vault.Name, error.Message);
            var isOlderNode = error is HoldfastException { Code: "request.invalid" };
            result = new(vault.Name, Note: isOlderNode ? "Upgrade its access node to measure it." : error.Message);
        }

        var budget = _measurements.TryGetValue(vault, out var last)
            ? last.Budget.After(time.GetElapsedTime(last.Started, started))
            : default;
        _measurements[vault] = new(result, started, budget.Spend(time.GetElapsedTime(started)));
    }

    private void MeasureFleet()
    {
        if (fleet.Latest is not { Server: not null } view)
            return;
        if (_fleetMeasured is { } last && time.GetElapsedTime(last) < Interval)
            return;
        foreach (var vault in FleetCapacity.Of(view, time.GetUtcNow()))
            _unsaved[vault.Name] = vault;
        _fleetMeasured = time.GetTimestamp();
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var batch in _unsaved.Values.Chunk(100))
            {
                foreach (var (name, rate) in await history.RecordAsync(batch, cancellationToken))
                {
                    _rates[name] = rate;
                    _unsaved.TryRemove(name, out _);
                }
            }
        }
        catch (HoldfastException)
        {
            // The history database has its own alert. The next tick tries again.
        }
    }

    private VaultCapacity Describe(VaultRecord vault) =>
        probes.StatusOf(vault) is (VaultStatus.Unreachable, var reason)
            ? new(vault.Name, Note: $"It is unreachable: {reason}")
            : _measurements.GetValueOrDefault(vault)?.Result ?? new(vault.Name, Note: "It has not been measured yet.");

    private VaultCapacity WithTrend(VaultCapacity vault)
    {
        if (vault.SizeBytes is null)
            return vault;
        var rate = _rates.GetValueOrDefault(vault.Name);
        return vault with
        {
            BytesPerDay = rate,
            Note =
                vault.FreeBytes is null ? "Its storage does not report free space."
                : rate is null ? "A forecast needs one day of history."
                : null,
        };
    }

    [LoggerMessage(6560, LogLevel.Warning, "Cannot measure vault {Vault}: {Reason}")]
    private static partial void LogNotMeasured(ILogger logger, string vault, string reason);

    private sealed record Measurement(VaultCapacity Result, long Started, MeasurementBudget Budget);
}
