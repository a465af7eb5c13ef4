using Holdfast.Agent.Planning;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Nodes;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Iscsi;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether this node could take the disks that are reserved for other owners: one whose path passes no reservations on finds that out only when it has to.</summary>
internal sealed class ReservationCheck(PlannerLoop planner) : ICheck
{
    private const string Name = "reservations";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var node = context.Node.Name;
        if (planner.Situation() is not var (view, _) || !view.Nodes.TryGetValue(node, out var own) || own.Value.Kind != NodeKind.Member) return [];
        List<Finding> findings = [];
        foreach (var role in view.Roles.Values.Select(role => role.Value).Where(role => role.PossibleOwners.IsEmpty || role.PossibleOwners.Contains(node)))
        {
            if (!view.Statuses.TryGetValue(role.Name, out var status) || !status.Value.IsReserved || status.Value.Node == node) continue;
            foreach (var disk in role.Resources.Where(resource => resource.Type == DiskResourceType.TypeName))
            {
                var device = disk.RequiredText("device");
                findings.Add(await FindAsync(device, cancellationToken) is { } problem
                    ? context.Problem(Name, $"{device} is reserved for {role.Name} on {status.Value.Node}, but this node {problem}.", $"If {status.Value.Node} fails, {role.Name} cannot start here. Compare 'lsblk --scsi' on both nodes.")
                    : context.Ok(Name, $"This node can take over {device} for {role.Name}."));
            }
        }

        return findings;
    }

    private static async Task<string?> FindAsync(string device, CancellationToken cancellationToken)
    {
        // Only the owner is logged in.
        if (DiskSource.Parse(device) is DiskSource.Iscsi(var lun))
            return await IscsiInitiator.WhyUnreachableAsync(lun, TimeProvider.System, cancellationToken) is { } cause
                ? $"cannot reach {lun.Portal} ({cause})"
                : null;
        if (await BlockDevices.FindAsync(device, cancellationToken) is not { } path) return "cannot find the device";
        try
        {
            return await DiskReservation.ReadAsync(path, cancellationToken).WaitAsync(Limit, TimeProvider.System, cancellationToken) is null ? "cannot reserve it" : null;
        }
        catch (TimeoutException)
        {
            return $"gets no response from it within {Limit.TotalSeconds:0} s";
        }
    }
}
