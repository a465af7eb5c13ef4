using System.Text.Json.Serialization;
using Holdfast.Agent.Resources;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using YamlDotNet.RepresentationModel;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>The jobs that restore items onto one role's disks, or onto the nodes. Journals store it.</summary>
/// <param name="Role">The role that must have its disks mounted; null for the nodes' own file systems.</param>
/// <param name="Offline">Its resources that must not run meanwhile.</param>
/// <param name="NeedsOtherRoles">Whether it can run only once the shared volumes and databases do.</param>
internal sealed record ItemOrder(
    string? Role,
    IReadOnlyList<string> Offline,
    bool NeedsOtherRoles,
    IReadOnlyList<DeclaredJob> Jobs
)
{
    public static IEnumerable<ItemOrder> For(RebuildFacts facts) =>
        from job in facts
            .InTheWay.Select(item => item with { Jobs = [ItemJobs.MakeRoomFor(item)] })
            .Concat(facts.Items)
            .SelectMany(item => item.Jobs, (item, job) => (Item: item, Job: job))
            .Select((one, index) => (one.Item, one.Job, Name: $"rebuild-{facts.Manifest.ShortId}-{index + 1}"))
        group Declare(job.Name, job.Job, job.Item.Volume?.Role, job.Item.Node) with
        {
            ServerRole = job.Item.Volume?.Role ?? job.Item.Role,
        } by job.Item.Volume?.Role into jobs
        let role = facts.Roles.FirstOrDefault(role => role.Name.Value == jobs.Key)
        select new ItemOrder(
            jobs.Key,
            role is null ? [] : [.. ServicesOf(role)],
            role is not null && StartRules.Needs(role).Any(),
            [.. jobs]
        );

    /// <summary>The resources that run, apart from the disks and what those need.</summary>
    public static IEnumerable<string> ServicesOf(RoleSpec role)
    {
        var storage = role
            .Resources.Where(resource => resource.Type is "disk" or VolumeSpec.ResourceType)
            .SelectMany(resource => Dependencies.Of(role, resource).Append(resource));
        return from resource in role.Resources.Except(storage)
            where resource.Desired == DesiredState.Online
            select resource.Name.Value;
    }

    /// <summary>Declares a job that runs with a role, or else on a node.</summary>
    public static DeclaredJob Declare(string name, ItemJob job, string? role, string? node = null)
    {
        YamlMappingNode placement = role is not null
            ? new() { { "with", DeclarationWriter.Scalar(role) } }
            : new() { { "required", DeclarationWriter.List([node]) } };
        YamlMappingNode keys = new()
        {
            { "kind", "Job" },
            { "name", name },
            { "user", Environment.UserName },
            { "placement", placement },
            {
                "retries",
                new YamlMappingNode { { "transient", "0" } }
            },
            { "remove-after", "7d" },
        };
        foreach (var (key, value) in job.Options.Write().Properties)
            keys.Add(
                key,
                value.Items is { } list ? DeclarationWriter.List(list) : DeclarationWriter.Scalar(value.Text!)
            );
        return new(name, job.Description, DeclarationWriter.Text(keys), job.IsRemoved)
        {
            Point = job.Options is RestoreJob { Database: { } point } restore
                ? new(restore.FinalPath ?? restore.Target, point.Base!, point.Time, point.Timeline)
                : null,
        };
    }
}

/// <summary>An <see cref="ItemJob"/> as it is applied.</summary>
internal sealed record DeclaredJob(string Name, string Description, string Yaml, bool IsRemoved)
{
    /// <summary>Gets the point that it must reach, if it restores a database.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PlannedPoint? Point { get; init; }

    /// <summary>Gets the role that uses the restored data, if that is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ServerRole { get; init; }
}
