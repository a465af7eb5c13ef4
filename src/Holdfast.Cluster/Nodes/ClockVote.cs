namespace Holdfast.Cluster.Nodes;

/// <summary>Compares the wall clocks of several nodes, all read at one instant.</summary>
public static class ClockVote
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    /// <summary>Whether two clocks show about the same time.</summary>
    public static bool Agree(DateTimeOffset one, DateTimeOffset other) => (one - other).Duration() <= Tolerance;

    /// <summary>Returns a node's own time if most clocks agree with it, or else the majority's; null without one.</summary>
    /// <param name="own">The node's clock.</param>
    /// <param name="all">Every clock, including that one.</param>
    public static DateTimeOffset? Choose(DateTimeOffset own, IReadOnlyCollection<DateTimeOffset> all)
    {
        var median = all.Order().ElementAt(all.Count / 2);
        return HasMajority(own) ? own
            : HasMajority(median) ? median
            : null;

        bool HasMajority(DateTimeOffset time) => all.Count(other => Agree(time, other)) > all.Count / 2;
    }

    /// <summary>Returns the end of a sentence that starts with the node; null if most clocks agree with it.</summary>
    /// <inheritdoc cref="Choose"/>
    public static string? DescribeSkew(DateTimeOffset own, IReadOnlyCollection<DateTimeOffset> all) =>
        Choose(own, all) switch
        {
            null =>
                $"has a clock that is {Describe(own - all.MaxBy(other => (own - other).Duration()))} another node's",
            { } chosen when chosen != own => $"has a clock that is {Describe(own - chosen)} the other nodes'",
            _ => null,
        };

    // Coarse, so that the text does not change with every measurement.
    private static string Describe(TimeSpan lead)
    {
        var size = lead.Duration();
        var amount =
            size.TotalHours >= 47.5 ? $"{size.TotalDays:0} days"
            : size.TotalMinutes >= 119.5 ? $"{size.TotalHours:0} hours"
            : size.TotalSeconds >= 90 ? $"{size.TotalMinutes:0} minutes"
            : "a minute";
        return $"about {amount} {(lead > TimeSpan.Zero ? "ahead of" : "behind")}";
    }
}
