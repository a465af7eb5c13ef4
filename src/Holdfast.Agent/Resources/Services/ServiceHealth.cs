using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Judges successive observations of a started unit, and tells a package upgrade from a failure.</summary>
/// <param name="time">The clock for both limits.</param>
/// <param name="startTimeout">How long probes may fail after an upgrade has restarted the unit.</param>
internal sealed class ServiceHealth(TimeProvider time, TimeSpan startTimeout)
{
    public static readonly TimeSpan UpgradeLimit = TimeSpan.FromMinutes(10);

    private long? _stoppedAt;
    private long? _restartedAt;
    private ServiceUnit? _lastActive;

    /// <summary>Gets whether the unit is down for an upgrade.</summary>
    public bool IsWaiting => _stoppedAt is not null;

    /// <summary>Gets whether the unit is down for an upgrade, or may still be starting after one.</summary>
    public bool IsUpgrading => IsWaiting || (_restartedAt is { } since && time.GetElapsedTime(since) < startTimeout);

    /// <summary>Returns what is wrong, or null.</summary>
    /// <param name="unit">The unit now.</param>
    /// <param name="isInstalling">Whether the package manager is at work.</param>
    public string? Observe(ServiceUnit unit, bool isInstalling)
    {
        if (unit.IsActive)
            return ObserveActive(unit, isInstalling);
        if (isInstalling && unit.WasStopped)
            _stoppedAt ??= time.GetTimestamp();
        var result = unit["Result"] is "" or "success" ? "" : $" ({unit["Result"]})";
        if (_stoppedAt is not { } stopped)
            return $"{unit.Id} is {unit.ActiveState}{result}";
        return time.GetElapsedTime(stopped) < UpgradeLimit
            ? null
            : $"{unit.Id} was stopped for a package upgrade that has not ended within {Durations.Format(UpgradeLimit)}";
    }

    public void OnRestarted() => (_stoppedAt, _restartedAt) = (null, time.GetTimestamp());

    private string? ObserveActive(ServiceUnit unit, bool isInstalling)
    {
        var isNewStart = _lastActive is not null && _lastActive["InvocationID"] != unit["InvocationID"];
        if (IsWaiting || (isInstalling && isNewStart))
            OnRestarted();

        // The unit of an init script stays active when its daemon dies.
        if (unit["Type"] == "forking" && unit["SubState"] == "exited" && _lastActive?["SubState"] == "running")
            return $"all processes of {unit.Id} have exited";
        _lastActive = unit;
        return null;
    }
}
