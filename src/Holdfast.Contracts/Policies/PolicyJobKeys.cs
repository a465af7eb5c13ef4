using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;

namespace Holdfast.Contracts.Policies;

/// <summary>The keys that tie a job to its policy.</summary>
public static class PolicyJobKeys
{
    /// <summary>The record format from which policies can be renamed, adopt snapshots and update their jobs.</summary>
    public const int SinceFormat = 5;

    public const string Policy = "policy";
    public const string Item = "thing";
    public const string PolicyId = "policy-id";
    public const string Digest = "policy-digest";
    public const string Adopted = "adopted";

    /// <summary>The present location of the policy's vault, in a job that still uses another one.</summary>
    public const string RegisteredVault = "policy-vault";

    /// <summary>Begins the tag with the item of a snapshot.</summary>
    public const string ItemTag = "hf:thing=";

    /// <summary>Ends the name of a prune job, which begins with that of its backup job.</summary>
    public const string PruneSuffix = "-prune";

    public const string VerificationSuffix = "-proof";

    /// <summary>Gets the keys that need <see cref="SinceFormat"/>.</summary>
    public static IReadOnlyList<string> NewKeys { get; } = [PolicyId, Digest, Adopted, RegisteredVault];

    // A comma separates tags.
    public static string TagOf(string item) => ItemTag + item.Replace(',', '_');

    public static ResourceSpec? JobOf(RoleSpec role) =>
        role.Resources.FirstOrDefault(resource => resource.Type == JobRoles.ResourceType);

    public static string? VaultOf(RoleSpec role) => JobOf(role)?.Properties.GetValueOrDefault("vault")?.Text;

    /// <summary>Returns the ID of the job's policy, which is its first name; null if a user declared the job.</summary>
    public static string? PolicyIdOf(IReadOnlyDictionary<string, PropertyValue> job) =>
        job.GetValueOrDefault(Policy)?.Text is { } name ? job.GetValueOrDefault(PolicyId)?.Text ?? name : null;
}
