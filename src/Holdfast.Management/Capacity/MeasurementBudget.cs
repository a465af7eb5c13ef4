namespace Holdfast.Management.Capacity;

/// <summary>
/// A leaky bucket for the time spent on measuring a vault. Occasional jobs are measured at once, and frequent ones
/// cause measurements for at most 1% of the time.
/// </summary>
internal readonly record struct MeasurementBudget(TimeSpan Spent)
{
    private const double Share = 0.01;
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(30);

    public bool IsAvailable => Spent < Burst;

    public MeasurementBudget Spend(TimeSpan duration) => new(Spent + duration);

    public MeasurementBudget After(TimeSpan elapsed) =>
        Spent > elapsed * Share ? new(Spent - (elapsed * Share)) : default;
}
