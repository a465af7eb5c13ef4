namespace Holdfast.Contracts.Nodes;

/// <summary>
/// A line of the feed. The first has everything, and later ones have what changed. One comes every few seconds.
/// </summary>
/// <param name="News">Changes with every change in the store other than a renewal or a WAL position.</param>
/// <param name="Status">Null if it is unchanged.</param>
public sealed record FeedUpdate(
    AgentInfo Agent,
    long News,
    ClusterStatus? Status,
    FeedChanges<RoleDeclaration>? Roles = null,
    FeedChanges<JobRuns>? Jobs = null
);

/// <param name="Removed">The names of those that no longer exist.</param>
public sealed record FeedChanges<T>(IReadOnlyList<T> Changed, IReadOnlyList<string> Removed);

/// <param name="Yaml">Its secrets are masked below administrator.</param>
public sealed record RoleDeclaration(string Name, string Yaml);

/// <param name="Runs">Those in its ledger, newest first.</param>
public sealed record JobRuns(JobInfo Job, IReadOnlyList<RunInfo> Runs);

/// <summary>The standby node that would win a role.</summary>
public sealed record RoleSuccessor(string Role, Standby Standby);
