namespace Holdfast.Model.Points;

/// <summary>
/// Decides which snapshots count. Verdicts and recoveries both ask here, so that they agree (ADR 99).
/// </summary>
public record Eligibility(DateTimeOffset Now)
{
    /// <summary>Gets how far ahead a snapshot may be dated by default. A rescue system's clock is often off.</summary>
    public static TimeSpan ClockSkew { get; } = TimeSpan.FromHours(1);

    /// <summary>Gets the smaller skew for verdicts, in which a date in the future would extend the RPO.</summary>
    public static TimeSpan VerdictSkew { get; } = TimeSpan.FromMinutes(5);

    public TimeSpan AllowedSkew { get; init; } = ClockSkew;

    /// <summary>Gets the ID of the cluster whose snapshots are wanted; null for any.</summary>
    public string? Cluster { get; init; }

    /// <summary>Gets the clusters that it was restored from, by ID, each with the time of the restore.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Predecessors { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    public ForkHistory Forks { get; init; } = ForkHistory.Empty;

    /// <summary>Gets the latest time at which a snapshot may have begun; null for any.</summary>
    public DateTimeOffset? AsOf { get; init; }

    /// <param name="cluster">The ID of the cluster that made the snapshot; null if it names none.</param>
    public Objection Check(DateTimeOffset time, string? cluster, bool isInTrash, bool isSafetyCopy, bool lacksData) =>
        If(IsOfOtherCluster(time, cluster), Objection.OtherCluster)
        | If(isInTrash, Objection.InTrash)
        | If(isSafetyCopy, Objection.SafetyCopy)
        | (IsInFuture(time) ? Objection.InFuture : If(IsAfterAsOf(time), Objection.AfterAsOf))
        | If(lacksData, Objection.LacksData);

    /// <param name="items">The snapshot's keys in <see cref="Forks"/>.</param>
    public Objection CheckBranch(DateTimeOffset time, IEnumerable<string> items) =>
        If(Forks.Abandons(items, time, AsOf), Objection.Abandoned);

    public bool IsInFuture(DateTimeOffset time) => time - Now > AllowedSkew;

    /// <summary>A predecessor that still runs after the restore has its own data from then on.</summary>
    public bool IsOfOtherCluster(DateTimeOffset time, string? cluster) =>
        Cluster is not null
        && cluster is not null
        && cluster != Cluster
        && !(Predecessors.TryGetValue(cluster, out var restored) && time <= restored);

    // Listings show whole seconds, and a time that is copied from one must select that snapshot.
    protected bool IsAfterAsOf(DateTimeOffset time) =>
        AsOf is { } limit
        && (
            limit.UtcTicks % TimeSpan.TicksPerSecond == 0
                ? time.ToUnixTimeSeconds() > limit.ToUnixTimeSeconds()
                : time > limit
        );

    private static Objection If(bool condition, Objection objection) => condition ? objection : Objection.None;
}
