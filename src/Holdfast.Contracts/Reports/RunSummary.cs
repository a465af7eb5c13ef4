using System.Text.Json.Serialization;
using Holdfast.Cluster.Jobs;

namespace Holdfast.Contracts.Reports;

/// <summary>The finished runs of a job or a fleet machine.</summary>
/// <param name="Kind">The job's kind; backup for a fleet machine.</param>
/// <param name="Skipped">Runs that were skipped or cancelled.</param>
/// <param name="LastProblem">The reason of the last failed, incomplete or missed run.</param>
/// <param name="Truncated">Whether the period may have more runs than are counted here.</param>
public sealed record RunSummary(
    string Name,
    string Kind,
    int Succeeded = 0,
    int Failed = 0,
    int Incomplete = 0,
    int Missed = 0,
    int Skipped = 0,
    DateTimeOffset? LastSuccess = null,
    string? LastProblem = null,
    bool Truncated = false
)
{
    /// <summary>Gets the name to show; null if that is <see cref="Name"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DisplayName { get; init; }

    /// <summary>Gets the number of failed, incomplete and missed runs.</summary>
    public int Problems => Failed + Incomplete + Missed;

    /// <summary>Counts one more run. Add runs in the order in which they ended.</summary>
    public RunSummary Add(RunStatus status, DateTimeOffset ended, string reason) =>
        status switch
        {
            RunStatus.Completed => this with { Succeeded = Succeeded + 1, LastSuccess = ended },
            RunStatus.Failed => this with { Failed = Failed + 1, LastProblem = reason },
            RunStatus.Incomplete => this with { Incomplete = Incomplete + 1, LastProblem = reason },
            RunStatus.Missed => this with { Missed = Missed + 1, LastProblem = reason },
            RunStatus.Skipped or RunStatus.Cancelled => this with { Skipped = Skipped + 1 },
            _ => this,
        };
}
