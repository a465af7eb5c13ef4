using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Declarations;

/// <inheritdoc/>
public sealed class DeclarationSchema(JobJudge judge) : IDeclarationSchema
{
    public IReadOnlyList<ResourceTypeInfo> ResourceTypes =>
        [.. Declarations.ResourceTypes.All.Select(type => ResourceTypeInfo.Of(type.Name, type.Properties))];

    public DeclarationResult Read(string yaml, string fileName, IReadOnlyCollection<NodeName>? nodes) =>
        DeclarationReader.Read(yaml, fileName, nodes);

    public IEnumerable<SpecProblem> CheckJob(RoleSpec role) => JobChecks.Problems(role, judge);
}
