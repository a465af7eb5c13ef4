using Holdfast.Contracts.Jobs;

namespace Holdfast.Management.Compliance;

internal static class DataTime
{
    /// <summary>
    /// The time of the data that a completed run has saved: its start, unless it is a WAL run that was behind.
    /// A run that knows of no saved data reports the Unix epoch, which is older than any base backup.
    /// </summary>
    public static DateTimeOffset Of(DateTimeOffset started, IReadOnlyDictionary<string, long> figures) =>
        figures.TryGetValue(DatabaseJob.SecuredUntilFigure, out var until)
            ? DateTimeOffset.FromUnixTimeMilliseconds(until)
            : started;
}
