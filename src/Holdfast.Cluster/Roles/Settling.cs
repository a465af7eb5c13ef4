namespace Holdfast.Cluster.Roles;

/// <summary>
/// A program without a probe must keep running for a moment before its start counts as a success (ADR 153). This
/// affects only what is reported: its dependents and the planner treat it as online at once.
/// </summary>
public static class Settling
{
    public const string Reason = "settling: it has just started, and no probe confirms that it works";

    public static readonly TimeSpan Time = TimeSpan.FromSeconds(1.5);

    public static bool AppliesTo(ResourceSpec resource) =>
        resource.Type is "process" or "service" && resource.Probes.All(probe => probe.Purpose == ProbePurpose.Liveness);

    public static bool IsUnderWay(RoleStatus? role) =>
        role is { State: OnlineState.Online } && role.Resources.Any(resource => resource.IsSettling);
}
