namespace Holdfast.Demo.Scenarios;

/// <param name="Recovery">How long the client had no service.</param>
/// <param name="AcknowledgedLost">The acknowledged writes that are missing at the end.</param>
/// <param name="DoubleActive">The moments at which two nodes held something of the role.</param>
internal sealed record ScenarioResult(TimeSpan Recovery, int AcknowledgedLost, int DoubleActive)
{
    /// <summary>Gets the measurements that only this scenario has, by their JSON names.</summary>
    public IReadOnlyDictionary<string, double> Figures { get; init; } = new Dictionary<string, double>();

    /// <summary>Gets the other checks that failed.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    public bool HasPassed => this is { AcknowledgedLost: 0, DoubleActive: 0, Failures: [] };
}
