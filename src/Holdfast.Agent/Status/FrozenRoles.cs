using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Agent.Status;

/// <summary>Finds roles that run but serve nobody, because I/O on one of their shared volumes is not served.</summary>
/// <param name="isUp">Whether a node is known to run its roles.</param>
internal sealed class FrozenRoles(ClusterView view, Func<NodeName, bool> isUp)
{
    public const string State = "frozen";

    /// <summary>Returns null if the role's volumes serve its owner.</summary>
    public string? WhyFrozen(RoleSpec role, NodeName owner) => WhyFrozen(role.SharedVolumes, owner);

    /// <summary>Returns null unless the path is on a mounted shared volume that does not serve the node.</summary>
    public string? WhyFrozen(string path, NodeName node) =>
        WhyFrozen(
            from volume in view.Volumes()
            where view.Placements.GetValueOrDefault(volume.Name.On(node)).Value is { IsFree: false }
            where RoleDisks.IsWithin(path, VolumeSettings.Find(volume)!.Path)
            select volume.Name,
            node
        );

    /// <summary>Why a mount that runs gets no answers, as its node reports; null if it does.</summary>
    public static string? ProblemOfMount(ClusterView view, RoleName mount) =>
        view.Statuses.GetValueOrDefault(mount).Value is { Resources: [var resource] }
        && Impairments.Of(resource) is not null
            ? resource.Reason.Split(": ", 2)[^1].TrimEnd('.')
            : null;

    private string? WhyFrozen(IEnumerable<RoleName> volumes, NodeName node) =>
        volumes
            .Select(volume =>
                WhyNotServed(volume, node) is { } why ? $"I/O on shared volume {volume} is not served: {why}" : null
            )
            .FirstOrDefault(reason => reason is not null);

    private string? WhyNotServed(RoleName volume, NodeName owner) =>
        view.AttachmentOf(volume)?.Owner is not { } attached || !view.IsServing(volume) ? "no node serves the volume"
        : !isUp(attached) ? $"its attached node {attached} is suspended or down"
        : !isUp(owner) ? $"{owner} is suspended or down"
        : ProblemOfMount(view, volume.On(owner));
}
