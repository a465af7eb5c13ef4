using System.Collections.Immutable;

namespace Holdfast.Contracts;

/// <summary>
/// The areas of the API, to some of which a token can be limited. Each contract names its own. An area limits what is asked
/// for, not what a program may do that was declared with it: whoever may declare roles runs what they like.
/// </summary>
public static class ApiArea
{
    public const string Cluster = "cluster";
    public const string Jobs = "jobs";
    public const string Policies = "policies";
    public const string Vaults = "vaults";
    public const string History = "history";
    public const string Alerts = "alerts";
    public const string People = "people";
    public const string Settings = "settings";
    public const string Metrics = "metrics";

    /// <summary>How the codes of refusals begin; the area that is missing follows.</summary>
    public const string CodePrefix = "access.area-";

    /// <summary>Gets all of them, with what is in each.</summary>
    public static ImmutableArray<(string Name, string Meaning)> All { get; } =
    [
        (Cluster, "Status and management of nodes, machines and roles."),
        (Jobs, "Jobs, syncs, schedulers and calendars."),
        (Policies, "Backup policies and protected items."),
        (Vaults, "Vaults, snapshots and restores."),
        (History, "Job runs, events, role ownership, audit log and charts."),
        (Alerts, "Alerts, rules, channels, mutes and report schedules."),
        (People, "Users, API tokens, access grants and approvals."),
        (Settings, "Settings of the management service."),
        (Metrics, "Prometheus metrics."),
    ];

    /// <summary>Gets the names of all of them.</summary>
    public static ImmutableArray<string> Names { get; } = [.. All.Select(area => area.Name)];

    /// <summary>All areas, for an operation that can create a user, grant or node that no area limits.</summary>
    /// <param name="own">Its own area, which comes first.</param>
    public static ImmutableArray<string> Unlimited(string own) => [own, .. Names.Remove(own)];

    /// <summary>Refuses who is limited to areas that are not all of those of a request.</summary>
    /// <param name="who">As the audit shows them.</param>
    /// <param name="limits">The areas that they are limited to; empty for all.</param>
    /// <param name="needed">The areas of the request.</param>
    /// <exception cref="HoldfastException">Code <c>access.area-AREA</c>, of the first that is missing.</exception>
    public static void Require(string who, ImmutableArray<string> limits, ImmutableArray<string> needed)
    {
        if (limits.IsEmpty || needed.FirstOrDefault(area => !limits.Contains(area)) is not { } missing)
            return;
        throw new HoldfastException(
            ErrorKind.Forbidden,
            CodePrefix + missing,
            $"This request requires the API area {missing}, but {who} is limited to {string.Join(", ", limits)}.",
            "Use a token that includes this area."
        );
    }
}
