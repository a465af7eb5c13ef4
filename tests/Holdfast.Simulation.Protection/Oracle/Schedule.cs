namespace Holdfast.Simulation.Protection.Oracle;

/// <param name="Days">The longest time between two runs.</param>
internal sealed record Schedule(string Name, string Cron, int Days, Predicate<DateTimeOffset> IsDue)
{
    public static Schedule Daily { get; } = new("daily", "0 2 * * *", 1, _ => true);

    public static Schedule Weekly { get; } = new("weekly", "0 2 * * 6", 7, day => day.DayOfWeek == DayOfWeek.Saturday);

    public static Schedule Monthly { get; } = new("monthly", "0 2 1 * *", 31, day => day.Day == 1);

    public static IReadOnlyList<Schedule> All { get; } = [Daily, Weekly, Monthly];
}
