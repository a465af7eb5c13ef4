using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Agent.Jobs;

/// <summary>A job's <c>allow-empty</c> as a record, because the format check cannot see into property maps.</summary>
internal sealed record EmptySourceSetting([property: SinceFormat(2)] bool AllowEmpty)
{
    public static EmptySourceSetting Of(RoleSpec role) =>
        new(
            role.Resources.Any(job => job.Type == JobResourceType.TypeName && job.Properties.ContainsKey("allow-empty"))
        );
}
