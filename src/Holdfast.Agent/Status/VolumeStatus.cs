using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Agent.Status;

/// <summary>Describes a cluster shared volume from one view of the store.</summary>
/// <param name="summarize">Describes the volume's role or one of its mount instances.</param>
internal sealed class VolumeStatus(
    ClusterView view,
    Observations seen,
    RoleSpec role,
    Func<RoleSpec, RoleSummary> summarize
)
{
    private const string Unmounting = "it is being unmounted";

    private readonly NodeName? _attached = view.IsServing(role.Name) ? view.AttachmentOf(role.Name)!.Owner : null;

    public ClusterVolume Describe()
    {
        var (settings, summary) = (VolumeSettings.Find(role)!, summarize(role));
        List<VolumeMount> mounts = [.. MountInstances.Of(view, role).Select(MountOf)];
        var isStopped = role.Desired == DesiredState.Offline || ClusterStop.Covers(view, role.Name);
        List<string> problems =
            isStopped ? []
            : _attached is null ? [$"No node serves it: {WhyNotServed(summary).TrimEnd('.')}."]
            :
            [
                .. from mount in mounts
                where mount.State == VolumeMountState.Pending && mount.Reason != Unmounting
                select $"It is not mounted on {mount.Node}: {mount.Reason.TrimEnd('.')}.",
            ];
        var running = view.RunningDependentsOf(role.Name).ToLookup(one => one.Role.Role, one => one.Owner!.Value.Value);
        return new()
        {
            Name = role.Name.Value,
            Id = $"{role.Name}/{settings.Disk!.Name}",
            Path = settings.Path,
            Device = settings.Disk.RequiredText("device"),
            Port = settings.Port,
            OwnerTimeoutSeconds = settings.OwnerTimeout.TotalSeconds,
            State =
                isStopped ? VolumeState.Stopped
                : _attached is null ? VolumeState.Unavailable
                : problems.Count > 0 ? VolumeState.Degraded
                : role.Volume!.InMaintenance ? VolumeState.Maintenance
                : VolumeState.Online,
            InMaintenance = role.Volume!.InMaintenance,
            AttachedNode = _attached?.Value,
            Mounts = mounts,
            Dependents =
            [
                .. view.DependentsOf(role.Name)
                    .Select(one => new VolumeDependent(one.Name.Value, [.. running[one.Name]])),
            ],
            Problems = problems,
        };
    }

    private VolumeMount MountOf(RoleSpec mount)
    {
        var (node, summary) = (mount.Name.Node!.Value, summarize(mount));
        var intent = view.Nodes[node].Value.Intent;
        var (state, reason) =
            !Planner.IsUp(view, seen, node) ? (VolumeMountState.Offline, "the node is down")
            : view.IsServing(mount.Name)
            && _attached is not null
            && FrozenRoles.ProblemOfMount(view, mount.Name) is { } problem
                ? (VolumeMountState.Pending, problem)
            : view.IsServing(mount.Name) ? (node == _attached ? VolumeMountState.Attached : VolumeMountState.Online, "")
            : summary.Phase == PlacementPhase.Releasing ? (VolumeMountState.Pending, Unmounting)
            : role.Desired == DesiredState.Offline || ClusterStop.Covers(view, role.Name)
                ? (VolumeMountState.Offline, "the volume is stopped")
            : intent == NodeIntent.Draining ? (VolumeMountState.Offline, "the node is drained")
            : mount.Desired == DesiredState.Offline
                ? (VolumeMountState.Maintenance, "only the attached node can use it")
            : intent == NodeIntent.Paused && summary.Owner is null ? (VolumeMountState.Offline, "the node is paused")
            : (VolumeMountState.Pending, ReasonOf(summary));
        return new(node.Value, state, reason);
    }

    private static string WhyNotServed(RoleSummary volume) =>
        volume.State != "online" ? volume.Reason
        : volume.Resources.FirstOrDefault(one => one.State != "online") is { } down
            ? $"its resource {down.Name} is {down.State}"
        : $"{volume.Owner} has lost its lease";

    private static string ReasonOf(RoleSummary mount) =>
        mount.Resources is [{ Reason.Length: > 0 } resource] ? resource.Reason : mount.Reason;
}
