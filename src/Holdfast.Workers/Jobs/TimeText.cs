namespace Holdfast.Workers.Jobs;

internal static class TimeText
{
    public static string Of(DateTimeOffset time) => FormattableString.Invariant($"{time.UtcDateTime:u}");
}
