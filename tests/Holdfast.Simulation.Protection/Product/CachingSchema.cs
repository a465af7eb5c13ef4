using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Reads each declaration once. Every change compiles all policies again, but few jobs differ.</summary>
internal sealed class CachingSchema : IDeclarationSchema
{
    private readonly DeclarationSchema _schema = new((_, _) => []);
    private readonly Dictionary<(string Yaml, NodeName? Node), DeclarationResult> _results = [];

    public IReadOnlyList<ResourceTypeInfo> ResourceTypes => _schema.ResourceTypes;

    public DeclarationResult Read(string yaml, string fileName, IReadOnlyCollection<NodeName>? nodes)
    {
        var key = (yaml, nodes?.Single());
        return _results.TryGetValue(key, out var known) ? known : _results[key] = _schema.Read(yaml, fileName, nodes);
    }

    public IEnumerable<SpecProblem> CheckJob(RoleSpec role) => _schema.CheckJob(role);
}
