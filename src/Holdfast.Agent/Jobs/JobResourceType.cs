using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>
/// <c>job</c>: work that begins, ends and is recorded. Online means that this node decides when its runs start; a run in progress is a process under the leash. Every property
/// counts from the next run on, so none needs a restart.
/// </summary>
internal sealed class JobResourceType : IResourceType
{
    public const string TypeName = JobRoles.ResourceType;

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        JobProperties.Text("run", $"The job kind: {string.Join(", ", JobKinds.All.Select(kind => kind.Name))}. Alias of proof: verify.") with { Required = true },
        .. JobProperties.Common, .. JobKinds.All.SelectMany(kind => kind.Properties).Distinct(), .. RunAs.Rules.Select(rule => rule with { InPlace = true }),
    ];

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        foreach (var problem in RunAs.Validate(role, resource)) yield return problem;
        JobReading.Read(role.Name, resource, out var complaints);
        foreach (var (property, message) in JobKinds.Validate(resource).Concat(complaints)) yield return new(ResourceProperties.PathOf(role, resource, property), message);
        if (resource.Text("run") == SyncJob.Kind.Name && role.Sync is null) yield return new(ResourceProperties.PathOf(role, resource, "run"), "is sync, which a job cannot set; use a document with kind: Sync.");
        if (JobKinds.OptionsOf(role.Name.Value, resource) is BackupJob { Machine: true } && role.PossibleOwners is not [_])
            yield return new(ResourceProperties.PathOf(role, resource, BackupJob.MachineKey), "needs possible-owners with exactly one node: the machine to back up.");
        if (role.Mode == RoleMode.Everywhere) yield return new($"roles.{role.Name}.mode", "is everywhere; a job runs on one node at a time.");
        if (role.Resources.Count(other => other.Type == TypeName) > 1) yield return new(ResourceProperties.PathOf(role, resource, "type"), "is job, but the role already has one; a role can have only one job.");
    }

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken) =>
    [
        .. CommandCheck.Run(role, resource, context.Node, JobKinds.OptionsOf(role.Name.Value, resource) is CommandJob { Command: not [CommandJob.OwnProgram, ..] } ? ["command"] : []),
        .. await PasswordFileCheck.RunAsync(role, resource, context, cancellationToken),
    ];

    public IResource Create(ResourceContext context) => new JobResource(context);
}
