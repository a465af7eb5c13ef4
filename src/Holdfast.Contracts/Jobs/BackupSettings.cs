using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;

namespace Holdfast.Contracts.Jobs;

/// <summary>The options that file, image and database backups share.</summary>
/// <param name="FullEvery">The maximum age of the last full backup; null for no limit.</param>
public sealed record BackupSettings(
    string Type,
    TimeSpan? FullEvery,
    string? PreCommand,
    string? PostCommand,
    TimeSpan CommandTimeout,
    IReadOnlyList<string> Tags
)
{
    public const string ConsistencyKey = "consistency";

    /// <summary>The record format that <see cref="ConsistencyKey"/> needs, in a job and in a policy.</summary>
    public const int ConsistencyFormat = 3;

    /// <summary>Gets the values of <see cref="ConsistencyKey"/>, the weakest first.</summary>
    public static IReadOnlyList<string> ConsistencyLevels { get; } = ["live", "crash", "application"];

    internal static IReadOnlyList<PropertyRule> Properties { get; } =
    [SharedKeys.Type, .. JobProperties.OfBackups, SharedKeys.Tags, SharedKeys.Consistency];

    internal static BackupSettings Read(JobOptionsReader reader, params string[] types)
    {
        // A misspelt minimum must not accept every backup.
        if (reader.Text(ConsistencyKey) is { } level && !ConsistencyLevels.Contains(level))
            reader.Refuse(ConsistencyKey, $"is '{level}'; it must be live, crash or application.");
        return new(
            reader.Choice("type", types) ?? "incremental",
            reader.Parse("full-every", ParseFullEvery),
            reader.Text("pre-command"),
            reader.Text("post-command"),
            reader.Parse("command-timeout", ParseTimeout) ?? TimeSpan.FromMinutes(10),
            reader.List("tags")
        );
    }

    private static TimeSpan? ParseFullEvery(string text) =>
        Durations.TryParse(text, out var age) && age > TimeSpan.Zero
            ? age
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "backup.bad-full-every",
                $"full-every: {Durations.Complaint(text)}",
                "For example: 7d."
            );

    public static TimeSpan? ParseTimeout(string text) =>
        Durations.TryParse(text, out var limit) && limit > TimeSpan.Zero && limit <= TimeSpan.FromDays(1)
            ? limit
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "backup.bad-command-timeout",
                $"is '{text}'; it must be from 1s to 24h.",
                "For example: 30m."
            );
}
