using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources;

/// <summary>This node's members of replicated databases.</summary>
public interface IDatabaseMembers
{
    /// <summary>Creates the member for an instance <c>role@node</c>, and the primary for the role itself.</summary>
    IResource CreateResource(ResourceContext context);

    /// <summary>
    /// Returns the local member's current state, which may be newer than its report in the store; null when no member
    /// runs here or the lease is suspended.
    /// </summary>
    MemberReport? StateOf(RoleName role);

    /// <summary>Sets or clears the member's problem that its health port cannot be opened.</summary>
    void SetHealthPortProblem(RoleName role, string? problem);
}
