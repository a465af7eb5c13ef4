using System.Collections.Immutable;
using Holdfast.Configuration;

namespace Holdfast.Contracts.Policies;

/// <summary>Which of a policy's snapshots are kept.</summary>
public sealed record PolicyRetention
{
    /// <summary>Gets the keep rules, as a prune job has them: <c>daily: "7"</c>, <c>within: 30d</c>. Empty keeps everything.</summary>
    public ImmutableSortedDictionary<string, string> Keep { get; init => field = value is null ? ImmutableSortedDictionary<string, string>.Empty : StoredSpelling.Retention(value); } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Gets when what the rules let go is removed; null for once a week, in the night to Sunday, each job at another minute.</summary>
    public string? When { get; init => field = StoredSpelling.Schedule(value); }

    /// <summary>
    /// Gets how long an expired snapshot can be recovered; null for 7d, and <c>0s</c> for not at all.
    /// </summary>
    public string? Delay { get; init => field = StoredSpelling.Duration(value); }
}
