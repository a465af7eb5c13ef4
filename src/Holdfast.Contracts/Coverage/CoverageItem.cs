using System.Text.Json.Serialization;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Policies;

namespace Holdfast.Contracts.Coverage;

/// <summary>Something that holds data. A null in the properties of its copies means unknown.</summary>
/// <param name="Kind">cluster, machine, disk, volume, database, vm, sync-endpoint, directory, image or fleet-machine.</param>
public sealed record CoverageItem(string Kind, string Name)
{
    public string Id => $"{Kind}:{Name}";

    /// <summary>Gets the name to show, such as <c>/srv/data on a</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DisplayName => DisplayNames.OfItem(Id);

    /// <summary>Gets whether it has no gap. An accepted gap is still a gap.</summary>
    public bool Protected => Gaps.Count == 0;

    /// <summary>Gets whether it is protected only by the last known state of a vault that is slow to answer.</summary>
    public bool Unconfirmed =>
        Protected && !Copies.Any(copy => copy is { Stale: false, OffNode: true, UnconfirmedUntil: null });

    public required IReadOnlyList<CoverageGap> Gaps { get; init; }

    public string? Node { get; init; }

    public string? Role { get; init; }

    public required IReadOnlyList<string> Policies { get; init; }

    /// <summary>Gets the keys of the items of those policies whose backups hold it.</summary>
    public IReadOnlyList<string> PolicyItems
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the jobs that back it up, including those of its policies.</summary>
    public required IReadOnlyList<string> Jobs { get; init; }

    /// <summary>Gets the shortest RPO of its policies.</summary>
    public double? RpoSeconds { get; init; }

    /// <summary>Gets the time of the newest usable restore point.</summary>
    public DateTimeOffset? RestorePoint => Copies.Count == 0 ? null : Copies[0].Time;

    /// <summary>Gets the consistency of that restore point.</summary>
    public string? Consistency => Copies.Count == 0 ? null : Copies[0].Consistency;

    /// <summary>Gets the last test restore of a usable snapshot.</summary>
    public SnapshotProof? LastVerification { get; init; }

    /// <summary>Gets the newest usable restore point in each vault that has one, newest first.</summary>
    public required IReadOnlyList<CoverageCopy> Copies { get; init; }

    public bool? OffNode => AnyCopy(copy => copy.OffNode);

    public bool? OffStorage => AnyCopy(copy => copy.OffStorage);

    public bool? OffSite => AnyCopy(copy => copy.OffSite);

    public bool? Immutable => AnyCopy(copy => copy.Immutable);

    // A stale copy must not lend its properties to a recent one.
    private bool? AnyCopy(Func<CoverageCopy, bool?> property) =>
        Copies
            .Where(copy => !copy.Stale || Copies.All(other => other.Stale))
            .Select(property)
            .Aggregate((bool?)false, (any, value) => any | value);
}
