namespace Holdfast.Model.Presence;

/// <summary>A restore point that a listing has shown in a vault.</summary>
/// <param name="Id">The start of the ID that it keeps when it is tagged or copied.</param>
public sealed record ExpectedPoint(string Id, DateTimeOffset Time, PointTraits Traits)
{
    public const int IdLength = 8;

    public PresenceState State { get; init; }

    /// <summary>Gets when its loss was noticed or accepted; null while it is present.</summary>
    public DateTimeOffset? Since { get; init; }

    public bool IsPresent => State is PresenceState.Present or PresenceState.Returned;

    public bool IsMissing => State is PresenceState.Missing or PresenceState.MissingAgain;

    public static string IdOf(string lastingId) => lastingId[..Math.Min(IdLength, lastingId.Length)];

    public ExpectedPoint Seen() =>
        IsPresent ? this : Become(IsMissing ? PresenceState.Returned : PresenceState.Present, null);

    public ExpectedPoint Vanished(DateTimeOffset now) =>
        State switch
        {
            PresenceState.Present => Become(PresenceState.Missing, now),
            PresenceState.Returned => Become(PresenceState.MissingAgain, now),
            _ => this,
        };

    public ExpectedPoint Accepted(DateTimeOffset now) =>
        State == PresenceState.Accepted ? this : Become(PresenceState.Accepted, now);

    private ExpectedPoint Become(PresenceState state, DateTimeOffset? since) =>
        this with
        {
            State = state,
            Since = since,
        };
}

/// <summary>What retention reads of a snapshot, apart from its time. Most snapshots of an item share it.</summary>
public sealed record PointTraits(
    string Host,
    IReadOnlyList<string> Paths,
    IReadOnlyList<string> Tags,
    IReadOnlyList<string> Facts
);
