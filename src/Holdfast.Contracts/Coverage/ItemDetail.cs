using System.Text.Json.Serialization;
using Holdfast.Contracts.History;

namespace Holdfast.Contracts.Coverage;

/// <summary>One item with its verdict and its restore points, from one evaluation.</summary>
/// <param name="Id">Its ID in the coverage report, or else its key in its policies.</param>
/// <param name="Coverage">Null for an item of a policy that is no item of the coverage report.</param>
/// <param name="Lanes">One for each vault that has its restore points, or should have them.</param>
/// <param name="Forks">The recoveries that took its data back, the newest first.</param>
/// <param name="Older">The value of <c>before</c> that lists the next older points; null if there are none.</param>
public sealed record ItemDetail(
    string Id,
    string DisplayName,
    CoverageItem? Coverage,
    IReadOnlyList<TimelineLane> Lanes,
    IReadOnlyList<TimelineFork> Forks,
    DateTimeOffset? Older
);

/// <param name="Vault">Its name, or its location if it is not registered.</param>
/// <param name="Points">The newest first.</param>
/// <param name="Problem">Why the vault's content is unknown or does not count; null if it counts.</param>
public sealed record TimelineLane(
    string Vault,
    IReadOnlyList<TimelinePoint> Points,
    IReadOnlyList<LogPeriod> Logs,
    string? Problem
);

/// <summary>A restore point in one vault.</summary>
/// <param name="Id">The snapshot's ID. Of a missing point, only its start is known.</param>
/// <param name="Reason">Why it is not sound; null if it is.</param>
public sealed record TimelinePoint(string Id, DateTimeOffset Time, PointState State, string? Reason)
{
    /// <summary>Gets the consistency of the item's data; null for a missing point.</summary>
    public string? Consistency { get; init; }

    /// <summary>Gets the name of the database in the vault, if the point is a base backup.</summary>
    public string? Database { get; init; }

    /// <summary>Gets the snapshot before it in its vault and history, with which its files can be compared.</summary>
    public string? Previous { get; init; }

    /// <summary>Gets whether it is the last point before a suspect change that nobody has accepted.</summary>
    public bool PrecedesSuspectChange { get; init; }

    /// <summary>Gets the result of its last test restore.</summary>
    public SnapshotProof? Verification { get; init; }

    /// <summary>Gets the verification job that would test it now. Only the newest point has one.</summary>
    public string? VerificationJob { get; init; }
}

/// <summary>Whether a restore point can be relied on. If several values apply, the first one is reported.</summary>
[JsonConverter(typeof(CamelCaseEnum<PointState>))]
public enum PointState
{
    /// <summary>It has vanished from the vault, although retention keeps it.</summary>
    Missing,

    /// <summary>Its vault could not be listed.</summary>
    Unconfirmed,

    /// <summary>It failed a test restore or was repaired, or a check found damage in its vault.</summary>
    Damaged,

    /// <summary>A recovery went back to an earlier point.</summary>
    Abandoned,

    Incomplete,

    /// <summary>It does not protect the item for another reason, such as being a safety copy.</summary>
    Ineligible,

    /// <summary>It follows a change that looks like encryption, and that nobody has accepted.</summary>
    Suspect,

    Sound,
}

/// <summary>A period of a database's log in one vault.</summary>
/// <param name="Gap">Why some or all of the period cannot be restored; null if no fault is known.</param>
public sealed record LogPeriod(DateTimeOffset From, DateTimeOffset Until, string? Gap);

/// <param name="Point">The time whose data was put into service.</param>
/// <param name="At">When that happened.</param>
public sealed record TimelineFork(DateTimeOffset Point, DateTimeOffset At);
