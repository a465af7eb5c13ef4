using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Rebuilds;

namespace Holdfast.DisasterRecovery;

/// <summary>The point that a standalone database must reach in a recovery. Journals store it. Pure.</summary>
/// <param name="Directory">Where its server will run.</param>
/// <param name="Base">The ID of its base backup.</param>
/// <param name="Time">Null for the end of its log.</param>
/// <param name="Timeline">Null for the newest, and for an engine without timelines.</param>
internal sealed record PlannedPoint(string Directory, string Base, DateTimeOffset? Time, uint? Timeline)
{
    /// <returns>A sentence that describes the point.</returns>
    /// <exception cref="HoldfastException"><c>database.point-differs</c></exception>
    public string Require(ReachedPoint reached)
    {
        if (FindDifference(reached) is { } difference)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.point-differs",
                $"The restore of {Directory} differs from the plan: {difference}.",
                "Check the backups with 'holdfast database list'."
            );
        return reached.LastCommit is { } last
            ? $"The last restored commit is from {Phrases.Instant(last)}."
            : "No commit follows the base backup.";
    }

    public static string CheckNameOf(DeclaredJob restore) => $"{restore.Name}-check";

    public string CheckDescription() => $"Wait for the server of {Directory}, and compare its point with the plan";

    /// <summary>The job that waits for the server. It checks PostgreSQL, which replays its WAL only then.</summary>
    public DeclaredJob CheckJob(DeclaredJob restore, ReachedPoint reached, bool mayStayStopped)
    {
        List<string> command = [CommandJob.OwnProgram, "database", "await-start", Directory];
        if (reached is { NewTimeline: { } timeline, ForksAfter: { } after })
            command.AddRange($"--timeline={timeline}", $"--after={after.Value}");
        if (reached.ForksBy is { } by)
            command.Add($"--by={by.Value}");
        if (mayStayStopped)
            command.Add("--may-stay-stopped");
        return ItemOrder.Declare(
            CheckNameOf(restore),
            new(CheckDescription(), new CommandJob(command)),
            restore.ServerRole
        );
    }

    private string? FindDifference(ReachedPoint reached)
    {
        if (!Base.StartsWith(reached.Base, StringComparison.Ordinal))
            return $"it starts from base backup {reached.Base[..8]}, not {Base[..8]}";
        if (Timeline is not null && reached.Timeline != Timeline)
            return $"it follows timeline {reached.Timeline}, not {Timeline}";
        if (Time is not { } time)
            return null;
        if (reached.LastCommit is { } last && last > time)
            return $"it has a commit from {Phrases.Instant(last)}, after {Phrases.Instant(time)}";

        // Figures have whole milliseconds.
        return reached.LogUntil.ToUnixTimeMilliseconds() < time.ToUnixTimeMilliseconds()
            ? $"its log ends at {Phrases.Instant(reached.LogUntil)}, before {Phrases.Instant(time)}"
            : null;
    }
}
