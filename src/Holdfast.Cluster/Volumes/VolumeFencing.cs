using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Volumes;

/// <summary>
/// A suspended node's kernel may still send writes to a volume. A dependent role therefore starts only after the server
/// has ended that node's session (leases rule 29).
/// </summary>
public static class VolumeFencing
{
    /// <summary>The record format from which all agents wait for that, and mounted volumes allow a suspension.</summary>
    public const int FirstFormat = 3;

    public static bool FencesVolumes(this ClusterView view) => view.Settings?.Format >= FirstFormat;

    /// <summary>
    /// The revision at which a member's lease last ended. A server that has applied a view with this value or a higher
    /// one serves no mount of these leases. A lease that was replaced needs no fence: its node verified that it is clean.
    /// </summary>
    public static long FenceRevision(this ClusterView view) =>
        view.FencesVolumes()
            ? view
                .Leases.Values.Where(lease => lease.Value.State == LeaseState.Ended && !view.IsClient(lease.Value.Node))
                .Select(lease => lease.Revision)
                .DefaultIfEmpty()
                .Max()
            : 0;
}
