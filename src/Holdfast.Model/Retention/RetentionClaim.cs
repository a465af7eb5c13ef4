using System.Text.Json.Serialization;
using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>What one policy keeps of one item in one vault, as its jobs declare it.</summary>
/// <param name="Policy">The policy's ID; null for a prune job that a user declared.</param>
/// <param name="Host">The host of its snapshots; null if a declared prune job covers all hosts.</param>
public sealed record RetentionClaim(string? Policy, string? Host)
{
    /// <summary>Gets the policy's present name, for messages.</summary>
    public string? PolicyName { get; init; }

    /// <summary>Gets the job that applies the rules; null if there is none.</summary>
    public string? PruneJob { get; init; }

    /// <summary>Gets the keep rules. Without any, everything is kept.</summary>
    public IReadOnlyDictionary<string, string> Keep
    {
        get;
        init => field = value ?? field;
    } = new Dictionary<string, string>();

    /// <inheritdoc cref="KeepRules.Interval"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Interval { get; init; }

    /// <summary>Gets the undo period of its prune job; null if it has no such job.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Delay { get; init; }

    /// <summary>Gets whether its prune job is stopped or paused, so that it agrees to no expiry.</summary>
    public bool IsPaused { get; init; }

    public bool IsDatabase { get; init; }

    /// <summary>
    /// Gets whether the policy backs up the database's log, so that <c>within</c> is a recovery window.
    /// </summary>
    public bool HasLogs { get; init; }

    /// <summary>
    /// Gets whether every base backup that it keeps also keeps its later log. That holds for counted rules that were
    /// written into the prune job of an earlier release, until someone confirms the policy.
    /// </summary>
    public bool KeepsAllLog { get; init; }

    /// <summary>
    /// Gets the IDs of the histories that it has adopted, each with the time of its last adopted point.
    /// </summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Adopted
    {
        get;
        init => field = value ?? field;
    } = new Dictionary<string, DateTimeOffset>();

    /// <summary>Gets the times, in Unix seconds, of the snapshots whose last test restore by its job failed.</summary>
    public IReadOnlyList<long> FailedTests
    {
        get;
        init => field = value ?? field;
    } = [];

    /// <summary>Gets whether its prune job will expire points without another action.</summary>
    [JsonIgnore]
    public bool IsActive => Policy is not null && !IsPaused && Keep.Count > 0;

    /// <summary>Whether the policy made a point, or may have made it.</summary>
    public bool Covers(RestorePoint point) =>
        Policy is not null
        && point.Host == Host
        && (
            IsDatabase
                ? point.Type == PointType.BaseBackup
                    && (point.HasUnknownOwner || point.Owner == Owners.OfPolicy(Policy))
                : point.Type == PointType.Snapshot
        );

    /// <summary>Returns the rules. Those that cannot be read keep everything.</summary>
    public KeepRules ReadRules(TimeZoneInfo zone)
    {
        try
        {
            return Keep.Count == 0 ? new() : KeepText.Read(Keep) with { Zone = zone, Interval = Interval };
        }
        catch (HoldfastException)
        {
            return new(); // Its own prune job reports the error.
        }
    }
}
