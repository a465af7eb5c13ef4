using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;

namespace Holdfast.Cluster.Planning;

/// <summary>When a role that exceeded its failover limit is retried.</summary>
internal static class RetryBackoff
{
    private const int MaxDoublings = 5;
    private static readonly TimeSpan First = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Max = TimeSpan.FromMinutes(5);

    /// <summary>Whether the role is retried with a growing delay, instead of after its own quarantine or never.</summary>
    public static bool Applies(ClusterSettings? settings, RoleSpec role) =>
        settings is { RetryFailedRoles: true } && role is { Quarantine: null, ManualRetry: false };

    /// <summary>The time until the next attempt; null when the role waits for a manual start.</summary>
    public static TimeSpan? Delay(ClusterSettings settings, RoleSpec role, int recentFailures)
    {
        if (!Applies(settings, role))
            return role.Quarantine;
        var delay = First * (1 << Math.Clamp(recentFailures - role.Failovers.Count - 1, 0, MaxDoublings));
        return delay < Max ? delay : Max;
    }

    /// <summary>The failures that a retry keeps: enough to reach the longest delay, so that the record stays small.</summary>
    public static ImmutableArray<FailureEntry> Retain(RoleSpec role, ImmutableArray<FailureEntry> failures) =>
        [.. failures.TakeLast(role.Failovers.Count + MaxDoublings)];
}
