namespace Holdfast.Model.Verdicts;

/// <summary>
/// Whether one vault holds a restore point of an item that is recent enough. Every view presents this.
/// </summary>
/// <param name="Point">The time of the newest usable restore point that a listing has shown.</param>
public sealed record Verdict(VerdictState State, DateTimeOffset? Point)
{
    public static bool IsWithin(TimeSpan rpo, DateTimeOffset? point, DateTimeOffset now) => now - point <= rpo;

    /// <summary>Only a listing can show that the RPO is met. Runs can only show that it is not.</summary>
    /// <param name="rpo">The stated or implied RPO.</param>
    public static Verdict Of(Evidence evidence, TimeSpan rpo, DateTimeOffset now)
    {
        var point = evidence.IsListed ? evidence.NewestPoint : null;
        var mayHaveNewerPoint = !evidence.IsListed || evidence.HasUnlistedRun;
        var state =
            IsWithin(rpo, point, now) ? VerdictState.Met
            : mayHaveNewerPoint && IsWithin(rpo, evidence.LastBackup, now) ? VerdictState.Unconfirmed
            : point is null && evidence.IsNew ? VerdictState.Pending
            : VerdictState.Broken;
        return new(state, point);
    }
}

public enum VerdictState
{
    Met,
    Broken,

    /// <summary>A recent run completed, but no listing has shown its snapshot.</summary>
    Unconfirmed,

    /// <summary>There is no restore point, and the first backup is not overdue.</summary>
    Pending,
}

/// <summary>What is known of one item in one vault.</summary>
public readonly record struct Evidence
{
    /// <summary>Gets whether the vault was listed, and that listing still counts.</summary>
    public bool IsListed { get; init; }

    /// <summary>Gets the time of the newest usable restore point in that listing.</summary>
    public DateTimeOffset? NewestPoint { get; init; }

    /// <summary>Gets whether a backup job has run since that listing.</summary>
    public bool HasUnlistedRun { get; init; }

    /// <summary>Gets the time of the newest data that a run has reported as saved completely.</summary>
    public DateTimeOffset? LastBackup { get; init; }

    /// <summary>Gets whether no run has ended yet, and none is overdue.</summary>
    public bool IsNew { get; init; }
}
