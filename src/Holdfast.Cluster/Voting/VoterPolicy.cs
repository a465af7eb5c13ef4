namespace Holdfast.Cluster.Voting;

/// <summary>How many nodes vote, and when a failed voter is replaced.</summary>
public sealed record VoterPolicy
{
    /// <summary>The record format from which votes move. Older builds cannot start or stop a member.</summary>
    public const int SinceFormat = 5;

    public static readonly TimeSpan ShortestReplaceAfter = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan LongestReplaceAfter = TimeSpan.FromDays(30);

    public static VoterPolicy Default { get; } = new() { ReplaceAfter = TimeSpan.FromMinutes(30) };

    /// <summary>Gets the number of voters; null for three, or five from five eligible nodes on.</summary>
    public int? Count { get; init; }

    /// <summary>Gets whether <see cref="Count"/> is what an upgraded cluster had, which nobody chose.</summary>
    public bool IsInherited { get; init; }

    /// <summary>Gets how long a voter must have failed before a spare takes its vote.</summary>
    public required TimeSpan ReplaceAfter { get; init; }

    /// <summary>Returns the policy with an administrator's changes. A null argument changes nothing.</summary>
    /// <param name="count"><c>auto</c>, 3, 5 or 7.</param>
    /// <exception cref="HoldfastException">Code <c>voters.invalid</c>.</exception>
    public VoterPolicy Change(string? count, double? replaceAfterSeconds)
    {
        var next = count switch
        {
            null => this,
            "auto" => this with { Count = null, IsInherited = false },
            "3" or "5" or "7" => this with { Count = count[0] - '0', IsInherited = false },
            _ => throw Invalid($"'{count}' is not a supported number", "Use auto, 3, 5 or 7."),
        };
        if (replaceAfterSeconds is not { } seconds)
            return next;
        return seconds >= ShortestReplaceAfter.TotalSeconds && seconds <= LongestReplaceAfter.TotalSeconds
            ? next with
            {
                ReplaceAfter = TimeSpan.FromSeconds(Math.Round(seconds)),
            }
            : throw Invalid("the time after which a voter is replaced is out of range", "Use from 1m to 30d.");
    }

    private static HoldfastException Invalid(string cause, string hint) =>
        new(ErrorKind.Invalid, "voters.invalid", $"The voter settings are invalid: {cause}.", hint);
}
