using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Roles that are wanted and do not come back by themselves. They are the cluster's, so whoever asks for the examination tells of them, once.</summary>
internal sealed class RoleFindings(LocalNode local, ClusterOperations operations, StatusReport status)
{
    private const int Most = 20;

    public IReadOnlyList<Finding> Find()
    {
        if (local.Feed.Current is null) return []; // The store's own check says why.
        var (view, seen) = operations.Situation();
        var lost = status.Roles(view, seen).Where(role => role.Desired == DesiredState.Online && (role.State == "failed" || role.Blocked)).ToList();
        var findings = lost.Take(Most).Select(role => Problem($"{role.Name} is {role.State}: {role.Reason.TrimEnd('.')}.", $"See 'holdfast role explain {role.Name}'."));
        var risks = WriteRisks.Find(view, seen).Select(risk => new Finding(
            local.Name.Value, "databases", FindingLevel.Warning, $"If {string.Join(" or ", risk)} fails, writes to {risk.Key} block until a standby has caught up.",
            "Repair or add a member, or set 'on-standby-loss: continue'."));
        var volumes = view.Volumes().Select(role => status.Volume(view, seen, role)).Where(volume => volume.Problems.Count > 0).Select(volume => new Finding(
            local.Name.Value, "volumes", FindingLevel.Problem, $"Shared volume {volume.Name} is {volume.State.ToString().ToLowerInvariant()}. {string.Join(' ', volume.Problems)}", $"See 'holdfast events --role {volume.Name}'."));
        var services = view.Roles.Values.SelectMany(role => ServiceProblem.Of(view, role.Value))
            .Select(one => new Finding(local.Name.Value, "roles", FindingLevel.Warning, one.Message, one.Hint));
        var disks = DiskStatus.All(view).Where(disk => disk.Problems.Count > 0).Select(disk => new Finding(
            local.Name.Value, "volumes", FindingLevel.Problem,
            $"Replicated disk {disk.Name}: {string.Join(' ', disk.Problems)}",
            $"See 'holdfast disk status {disk.Name}'."));
        var databases = view.Replicated()
            .Select(role => DatabaseFinding.Of(local.Name, status.Database(view, seen, role))).OfType<Finding>();
        Finding[] more = lost.Count > Most
            ? [Problem($"{lost.Count - Most} more roles are affected.", "See 'holdfast role list'.")]
            : [];
        return [.. findings, .. services, .. volumes, .. disks, .. databases, .. risks, .. more];

        Finding Problem(string what, string todo) => new(local.Name.Value, "roles", FindingLevel.Problem, what, todo);
    }
}
