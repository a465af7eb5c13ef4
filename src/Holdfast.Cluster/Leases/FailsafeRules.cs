using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Leases;

/// <summary>When failsafe mode and suspension apply, and their timing (leases rules 20 to 28).</summary>
public static class FailsafeRules
{
    private const int FirstFormat = 2;

    /// <summary>Gets how long roles stay suspended before the leash kills them. All nodes must agree on it.</summary>
    public static TimeSpan SuspensionLimit { get; } = TimeSpan.FromSeconds(45);

    /// <summary>Gets the extra time that a node gives the others after its own lease lapsed (leases rule 28).</summary>
    public static TimeSpan Grace { get; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether the rules apply to a node. The record format proves that every node supports them.</summary>
    public static bool AppliesTo(ClusterView view, NodeName node) =>
        view.Settings?.Format >= FirstFormat && !view.IsClient(node);

    /// <summary>Returns the other nodes that plan, whether they are up or not.</summary>
    public static IEnumerable<NodeRecord> PeersOf(ClusterView view, NodeName node) =>
        view
            .Nodes.Values.Select(peer => peer.Value)
            .Where(peer => peer.Name != node && peer is { Kind: not NodeKind.Client, Intent: not NodeIntent.Evicted });

    /// <summary>Returns the value of <see cref="LeaseRecord.Promisers"/> for the next renewal.</summary>
    public static string? PromisersOf(ClusterView view, NodeName node)
    {
        var names = AppliesTo(view, node) ? string.Join(',', PeersOf(view, node).Select(peer => peer.Name)) : "";
        return names.Length > 0 ? names : null;
    }

    /// <summary>Returns the age of the last renewal at which a node starts to ask for promises and to give them.</summary>
    public static TimeSpan OverdueAfter(TimingProfile profile) =>
        profile.RenewInterval + ((profile.LeaseDuration - profile.RenewInterval) / 4);

    /// <summary>Returns the time between two requests for promises.</summary>
    public static TimeSpan AskInterval(TimingProfile profile) => profile.LeaseDuration / 8;

    /// <summary>
    /// Returns how long a node may go without an acknowledged renewal before it defers takeovers (leases rule 28).
    /// A store that always took longer would let the lease lapse, so a slow store does not defer them indefinitely.
    /// </summary>
    public static TimeSpan OutageAfter(TimingProfile profile) => profile.LeaseDuration / 2;

    /// <summary>Returns how long takeovers stay deferred after such an outage: two requests for promises.</summary>
    public static TimeSpan TakeoverDeferral(TimingProfile profile) => AskInterval(profile) * 2;

    /// <summary>
    /// Whether the role's next owner uses this disk without knowing that the old owner is off. Such a disk cannot stay
    /// mounted during a suspension, because the kernel still writes to it (leases rule 27).
    /// </summary>
    public static bool IsUnfencedDisk(ResourceSpec resource) =>
        IsDisk(resource) && FenceOf(resource) is not (null or "operator" or "power");

    /// <summary>
    /// Returns the leash units, mounts and reservations, that may stay during a suspension. Without a <c>fence</c>
    /// setting a reservation replaces the wait for fencing, and the next owner may release it again at any time.
    /// </summary>
    public static IEnumerable<string> FencedDisks(ClusterView view)
    {
        foreach (var (name, role) in view.Roles)
        {
            foreach (var disk in role.Value.Resources.Where(resource => IsDisk(resource) && !IsUnfencedDisk(resource)))
            {
                yield return $"{name}/{disk.Name}";
                if (FenceOf(disk) is not null)
                    yield return $"{name}/{disk.Name}.reservation";
            }
        }
    }

    private static bool IsDisk(ResourceSpec resource) => resource.Type == "disk";

    private static string? FenceOf(ResourceSpec disk) => disk.Properties.GetValueOrDefault("fence")?.Text;
}
