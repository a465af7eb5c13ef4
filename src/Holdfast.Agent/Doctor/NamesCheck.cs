using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Names;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Doctor;

/// <summary>
/// Whether a service whose role has a network name answers under the name of its node: what it tells its clients (banners, links, certificates that it makes
/// out for itself) is then wrong after the next move. Judged by what its main process sees as the name of its machine.
/// </summary>
internal sealed class NamesCheck(ILeash leash) : ICheck
{
    private const string Name = "names";

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        if (context.Node.Feed.Current is not { } state) return [];
        var held = (await leash.GetStateAsync(cancellationToken)).Units.Where(unit => unit.ProcessId > 0).ToDictionary(unit => unit.Unit, unit => unit.ProcessId);
        List<Finding> findings = [];
        foreach (var role in state.View.Roles.Values.Select(role => role.Value))
        {
            foreach (var resource in role.Resources.Where(resource => CouldUseName(role, resource)))
            {
                if (held.TryGetValue($"{role.Name}/{resource.Name}", out var process) && SeesNodeName(process)) findings.Add(OfNodeName(context, role, resource));
            }
        }

        return findings.Count > 0 ? findings : [context.Ok(Name, "No service on this node uses the node's host name instead of its role's network name.")];
    }

    /// <summary>Whether it stands on one network name, could take it for its machine's, and nobody has said whether it shall.</summary>
    internal static bool CouldUseName(RoleSpec role, ResourceSpec resource) =>
        resource.Text(ComputerName.Rule.Name) is null && ResourceTypes.TryFind(resource.Type, out var type) && type.Properties.Contains(ComputerName.Rule) && ComputerName.Find(role, resource) is not null;

    private static Finding OfNodeName(CheckContext context, RoleSpec role, ResourceSpec resource) =>
        context.Warning(Name, $"{role.Name}/{resource.Name} uses {context.Node.Name} as its host name, but clients know it as {ComputerName.Find(role, resource)}.",
            $"'holdfast doctor --repair' sets {ComputerName.Rule.Name} to yes and restarts the resource. Set it to no if this is intended.") with { Repair = $"{role.Name}/{resource.Name}" };

    // Namespaces are told apart by the kernel's number for them.
    private static bool SeesNodeName(int process)
    {
        try
        {
            return File.ResolveLinkTarget($"/proc/{process}/ns/uts", returnFinalTarget: false)?.Name == File.ResolveLinkTarget("/proc/self/ns/uts", returnFinalTarget: false)?.Name;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false; // It has just ended.
        }
    }
}
