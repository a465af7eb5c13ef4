namespace Holdfast.Simulation.Protection.Oracle;

/// <summary>What a snapshot really holds, and who made it.</summary>
/// <param name="Time">The time that its maker's clock showed.</param>
internal sealed record Backup(string Id, Source Source, DateTimeOffset Time)
{
    public IReadOnlyList<string> Paths { get; init; } = Source.Paths;

    public int Generation { get; init; } = Source.Generation;

    /// <summary>Gets the first name of the policy that made it; null for a command.</summary>
    public string? Policy { get; init; }

    public Custody? Custody { get; init; }

    public bool IsOfRelease { get; init; }

    public bool IsOfOtherCluster { get; init; }

    public bool IsIncomplete { get; init; }

    /// <summary>Gets whether it lacks a disk that an earlier backup in its vault had.</summary>
    public bool LacksMount { get; init; }

    public bool IsEncrypted { get; init; } = Source.IsEncrypted;

    /// <summary>Gets whether it follows an encryption that a comparison with a plain backup showed.</summary>
    public bool IsSuspect { get; init; }

    public bool IsLog { get; init; }

    public long FirstSegment { get; init; }

    public long LastSegment { get; init; }

    /// <summary>Gets whether it is a base backup that any policy of its database may have made.</summary>
    public bool IsShared => Source.IsDatabase && IsOfRelease && Policy is not null && !IsLog;

    public override string ToString() =>
        $"the {(IsLog ? "log" : "backup")} of {Source} from {Calendar.Describe(Time)} "
        + $"({(IsOfOtherCluster ? "other cluster" : Policy ?? "manual")})";
}
