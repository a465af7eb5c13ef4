namespace Holdfast.Cluster.Roles;

/// <summary>Conditions of a resource that is online, does not do its work, and is not restarted for that.</summary>
/// <remarks>The condition begins the resource's reason, so that nodes of every release can read and show it.</remarks>
public static class Impairments
{
    public const string Paused = "paused";
    public const string Unresponsive = "unresponsive";

    public static string Describe(string condition, string cause) => $"{condition}: {cause}";

    /// <summary>Returns null unless the resource is online and impaired.</summary>
    public static string? Of(ResourceStatus? resource) =>
        resource is { State: OnlineState.Online }
        && resource.Reason.Split(':', 2) is [(Paused or Unresponsive) and var condition, _]
            ? condition
            : null;

    public static bool IsPaused(RoleStatus role) =>
        role.State == OnlineState.Online && role.Resources.Any(resource => Of(resource) == Paused);
}
