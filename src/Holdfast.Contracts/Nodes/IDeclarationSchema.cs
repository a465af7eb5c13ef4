using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Contracts.Nodes;

/// <summary>Reads declarations as the agent does, with its resource types and job kinds.</summary>
public interface IDeclarationSchema
{
    /// <summary>Gets the resource types, in the order in which help lists them.</summary>
    IReadOnlyList<ResourceTypeInfo> ResourceTypes { get; }

    /// <summary>Reads roles, jobs and calendars from YAML.</summary>
    /// <param name="fileName">The name under which problems are reported.</param>
    /// <param name="nodes">The nodes that can own roles; null when they are unknown.</param>
    DeclarationResult Read(string yaml, string fileName, IReadOnlyCollection<NodeName>? nodes);

    /// <summary>Returns what the worker of a role's job would refuse.</summary>
    IEnumerable<SpecProblem> CheckJob(RoleSpec role);
}
