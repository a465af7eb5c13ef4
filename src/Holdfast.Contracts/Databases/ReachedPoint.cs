using System.Globalization;

namespace Holdfast.Contracts.Databases;

/// <summary>The point that the restore of a database reached. Its job reports it in the run's figures.</summary>
/// <param name="Base">The base backup's ID, or its beginning.</param>
/// <param name="LastCommit">The time of the last transaction that is replayed; null if there is none.</param>
/// <param name="LogUntil">The time up to which the log that was read has every commit.</param>
public sealed record ReachedPoint(string Base, DateTimeOffset? LastCommit, DateTimeOffset LogUntil)
{
    // JavaScript reads a figure with 53 bits.
    private const int BaseDigits = 12;

    /// <summary>Gets the timeline that PostgreSQL follows.</summary>
    public uint? Timeline { get; init; }

    /// <summary>Gets the timeline that it must start when it has replayed its WAL.</summary>
    public uint? NewTimeline { get; init; }

    /// <summary>Gets the position of the last commit that it must replay.</summary>
    public Lsn? ForksAfter { get; init; }

    /// <summary>Gets the position of the first commit that it must not replay.</summary>
    public Lsn? ForksBy { get; init; }

    /// <returns>Null for the run of an earlier release.</returns>
    public static ReachedPoint? Of(IReadOnlyDictionary<string, long> figures)
    {
        if (Find("base") is not { } id || TimeOf("logUntil") is not { } until)
            return null;
        return new(id.ToString($"x{BaseDigits}", CultureInfo.InvariantCulture), TimeOf("lastCommit"), until)
        {
            Timeline = (uint?)Find("timeline"),
            NewTimeline = (uint?)Find("newTimeline"),
            ForksAfter = PositionOf("forksAfter"),
            ForksBy = PositionOf("forksBy"),
        };

        long? Find(string name) => figures.TryGetValue(name, out var value) ? value : null;
        DateTimeOffset? TimeOf(string name) =>
            Find(name) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
        Lsn? PositionOf(string name) => Find(name) is { } position ? Lsn.Of(position) : null;
    }

    public IEnumerable<(string Name, long Value)> ToFigures()
    {
        (string Name, long? Value)[] figures =
        [
            ("base", Convert.ToInt64(Base[..BaseDigits], 16)),
            ("lastCommit", LastCommit?.ToUnixTimeMilliseconds()),
            ("logUntil", LogUntil.ToUnixTimeMilliseconds()),
            ("timeline", Timeline),
            ("newTimeline", NewTimeline),
            ("forksAfter", (long?)ForksAfter?.Value),
            ("forksBy", (long?)ForksBy?.Value),
        ];
        return figures.Where(one => one.Value is not null).Select(one => (one.Name, one.Value!.Value));
    }
}
