namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Where the new timeline of a restored server must begin, to have exactly the wanted commits.</summary>
/// <param name="After">The position of the last commit that it must have.</param>
/// <param name="By">The position of the first commit that it must not have; null if the WAL has none.</param>
public sealed record Promotion(uint Timeline, Lsn After, Lsn? By)
{
    /// <summary>Compares the history that the server wrote. Pure.</summary>
    /// <param name="history">The content of the timeline's history file; null if there is none.</param>
    /// <returns>The position at which the timeline begins.</returns>
    /// <exception cref="HoldfastException"><c>database.point-differs</c></exception>
    public Lsn Require(string? history)
    {
        if (history is null || TimelineHistory.Parse(Timeline, history).Switches is not [.., var (_, fork)])
            throw Differs($"did not start timeline {Timeline}");
        if (fork <= After)
            throw Differs($"ended its recovery at {fork}, but the plan includes the WAL at {After}");
        return fork > By ? throw Differs($"replayed up to {fork}, but the plan ends at {By}") : fork;
    }

    private static HoldfastException Differs(string finding) =>
        new(ErrorKind.Conflict, "database.point-differs", $"The restored server {finding}.", "Read the server's log.");
}
