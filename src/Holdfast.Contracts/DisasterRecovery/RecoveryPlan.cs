using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>What a recovery will do. Its steps depend only on this record, so a confirmed plan runs as shown.</summary>
public sealed record RecoveryPlan
{
    public required string Scenario { get; init; }

    /// <summary>Gets the goal, such as <c>Recover volume db/disk</c>.</summary>
    public required string Title { get; init; }

    public required string Cluster { get; init; }

    public required string ClusterId { get; init; }

    public IReadOnlyList<RecoverySnapshot> Snapshots
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the data that is destroyed, one sentence for each target.</summary>
    public IReadOnlyList<string> Overwrites
    {
        get;
        init => field = value ?? [];
    } = [];

    public IReadOnlyList<RecoveryPlanStep> Steps
    {
        get;
        init => field = value ?? [];
    } = [];

    public double EstimatedSeconds { get; init; }

    /// <summary>Gets the problems that prevent the recovery, each with its remedy.</summary>
    public IReadOnlyList<string> Blockers
    {
        get;
        init => field = value ?? [];
    } = [];

    public IReadOnlyList<string> Warnings
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets those warnings that say what is not restored, and what is left to do afterwards.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Remaining { get; init; }

    /// <summary>Gets what cancelling the recovery undoes; null if it undoes nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CancelEffect { get; init; }

    /// <summary>Gets the scenario's own values for its steps, such as devices and sizes. They contain no secrets.</summary>
    public IReadOnlyDictionary<string, string> Parameters
    {
        get;
        init => field = value ?? field;
    } = new Dictionary<string, string>();

    /// <summary>Gets the ID of the unfinished recovery that it continues; null for a new recovery.</summary>
    public string? Resumes { get; init; }

    /// <summary>
    /// Gets a digest of the plan's effects. It changes with the snapshots, targets and parameters, and with
    /// <see cref="Resumes"/>, so that a confirmation to resume cannot start the recovery again after it has ended.
    /// </summary>
    public string Fingerprint
    {
        get
        {
            string[] parts =
            [
                Scenario,
                ClusterId,
                Resumes ?? "",
                .. Snapshots.Select(snapshot => snapshot.Id),
                .. Overwrites,
                .. Parameters.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(p => $"{p.Key}={p.Value}"),
            ];
            var json = JsonSerializer.SerializeToUtf8Bytes(parts, DisasterRecoveryJson.Default.StringArray);
            return Convert.ToHexStringLower(SHA256.HashData(json).AsSpan(0, 8));
        }
    }

    /// <exception cref="HoldfastException">Code <c>recover.blocked</c>.</exception>
    public void RequireUnblocked()
    {
        if (Blockers.Count > 0)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                $"The recovery cannot start. {string.Join(' ', Blockers)}",
                "Nothing was changed."
            );
    }

    /// <exception cref="HoldfastException">Code <c>recover.plan-changed</c>.</exception>
    public void RequireFingerprint(string confirmed)
    {
        if (Fingerprint != confirmed)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.plan-changed",
                "The plan has changed since it was confirmed. Nothing was changed.",
                "Review the current plan and start again."
            );
    }
}

/// <summary>A snapshot that a recovery reads.</summary>
/// <param name="Id">Its lasting ID, which survives a change of tags.</param>
/// <param name="Item">What it is restored as, such as <c>db/disk</c>.</param>
/// <param name="Kind">Such as <c>files</c> or <c>image</c>.</param>
/// <param name="Host">The host name that the snapshot records.</param>
/// <param name="Bytes">The size of its data.</param>
/// <param name="ListedId">Its ID in <c>holdfast snapshots</c>, which differs after a copy or a change of tags.</param>
/// <param name="Consistency"><c>application</c>, <c>crash</c>, <c>live</c> or <c>unknown</c>; absent in plans of earlier releases.</param>
public sealed record RecoverySnapshot(
    string Id,
    string Item,
    string Kind,
    string Host,
    DateTimeOffset Time,
    long Bytes,
    string? ListedId = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Consistency = null
);

/// <param name="Id">Unique within the plan. The journal records it.</param>
/// <param name="Done">Whether an interrupted run has finished it.</param>
public sealed record RecoveryPlanStep(string Id, string Description, bool Done = false);
