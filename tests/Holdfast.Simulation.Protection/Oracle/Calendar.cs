namespace Holdfast.Simulation.Protection.Oracle;

internal static class Calendar
{
    public static DateTimeOffset Start { get; } = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static string Describe(DateTimeOffset time) => $"day {Math.Floor((time - Start).TotalDays)} {time:HH:mm}";
}
