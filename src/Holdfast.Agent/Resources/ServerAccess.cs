using System.Net;
using Holdfast.Agent.Resources.Names;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources;

/// <summary>
/// Decides whom a resource's server admits (ADR 189). A server without credentials is open with <c>no-auth: yes</c>,
/// and admits only its own account and root with <c>no-auth: no</c>. Only a stored one can lack the key, and is open.
/// </summary>
public static class ServerAccess
{
    public const string Key = "no-auth";

    /// <summary>The record format in which every server has the key.</summary>
    public const int SinceFormat = 6;

    private const string IscsiTarget = "iscsi-target";

    public static PropertyRule Rule(string help) =>
        new(Key, PropertyShape.Text, Required: false, $"{help}: yes or no (the default).");

    public static IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        resource.Text(Key) is null ? [] : [(Key, SinceFormat)];

    public static bool IsOpen(ResourceSpec resource) => LacksCredentials(resource) && ChoiceOf(resource) != false;

    /// <summary>Whether it is open although its declaration does not say so.</summary>
    public static bool IsOpenByOmission(ResourceSpec resource) =>
        LacksCredentials(resource) && ChoiceOf(resource) is null;

    /// <summary>Names each server of these roles that is open by omission.</summary>
    public static IEnumerable<string> DescribeOpen(IEnumerable<RoleSpec> roles) =>
        from role in roles
        from resource in role.Resources.Where(IsOpenByOmission)
        select $"{role.Name}/{resource.Name} ({resource.Type}) admits clients without credentials.";

    /// <summary>Names the servers that stay open although the applied file does not say so.</summary>
    public static IEnumerable<string> Warnings(RoleSpec declared, RoleSpec completed) =>
        from resource in declared.Resources.Where(IsOpenByOmission)
        where completed.Resources.Any(kept => kept.Name == resource.Name && IsOpen(kept))
        select $"{declared.Name}/{resource.Name} stays open to clients without credentials, as it was. "
            + (CredentialsKeyOf(resource) is { } key ? $"Set {key}" : "Remove vnc")
            + $" to close it, or set {Key}: yes.";

    /// <summary>Writes down that the role's open servers stay open, which restarts none of them.</summary>
    public static RoleSpec KeepOpen(RoleSpec role) =>
        role with
        {
            Resources = [.. role.Resources.Select(one => IsOpenByOmission(one) ? WithChoice(one, "yes") : one)],
        };

    public static IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        var path = ResourceProperties.PathOf(role, resource, Key);
        if (resource.Text(Key) is { } text && ChoiceOf(resource) is null)
            yield return new(path, $"is '{text}'; it must be yes or no.");
        else if (ChoiceOf(resource) == true && CredentialsKeyOf(resource) is { } key && !LacksCredentials(resource))
            yield return new(path, $"cannot be combined with {key}.");
    }

    /// <summary>Fills in the key where the declaration omits it: as stored, or else as private as possible.</summary>
    public static RoleSpec Complete(RoleSpec? stored, RoleSpec role) =>
        role with
        {
            Resources =
            [
                .. role.Resources.Select(resource =>
                    !IsOpenByOmission(resource) ? resource
                    : FindOpen(stored, role, resource) is { } open ? WithChoice(resource, open.Text(Key))
                    : WithChoice(resource, "no")
                ),
            ],
        };

    /// <summary>Returns the servers of a completed role that have no way to keep strangers out.</summary>
    public static IEnumerable<SpecProblem> FindUnprotected(RoleSpec role) =>
        from resource in role.Resources
        where LacksCredentials(resource) && ChoiceOf(resource) == false && !CanTellAccounts(role, resource)
        select CredentialsKeyOf(resource) is { } key
            ? new SpecProblem(
                ResourceProperties.PathOf(role, resource, key),
                $"is missing, so anyone who can connect would have access; set {key}, or {Key}: yes."
            )
            : new SpecProblem(
                ResourceProperties.PathOf(role, resource, "vnc"),
                $"gives every local account control of the VM; use the web console instead, or set {Key}: yes."
            );

    private static bool? ChoiceOf(ResourceSpec resource) => Booleans.Parse(resource.Text(Key));

    private static ResourceSpec WithChoice(ResourceSpec resource, string? choice) =>
        choice is null
            ? resource
            : resource with
            {
                Properties = resource.Properties.SetItem(Key, PropertyValue.Of(choice)),
            };

    private static string? CredentialsKeyOf(ResourceSpec resource) =>
        resource.Type switch
        {
            "vault-server" => "users",
            "file-share" when resource.Text("protocol") == "smb" => "users",
            IscsiTarget => "chap-user",
            "snapshot-vm" when resource.Text("vnc") is not null => "vnc-password-file",
            _ => null,
        };

    private static bool LacksCredentials(ResourceSpec resource) =>
        CredentialsKeyOf(resource) is { } key
            ? resource.Phrases(key).All(string.IsNullOrWhiteSpace)
            : resource.Type == "virtual-machine" && resource.Text("vnc") is not null;

    private static bool CanTellAccounts(RoleSpec role, ResourceSpec resource) =>
        resource.Type is "vault-server" or IscsiTarget && IsOnLoopback(role, resource);

    private static bool IsOnLoopback(RoleSpec role, ResourceSpec resource) =>
        resource.Text("vnc") is { } vnc
            ? IPAddress.IsLoopback(IPEndPoint.Parse(vnc).Address)
            : ListenAddress.Of(role, resource).All(IPAddress.IsLoopback);

    /// <summary>The stored resource, if it already shows the same data to at least the same clients.</summary>
    private static ResourceSpec? FindOpen(RoleSpec? stored, RoleSpec role, ResourceSpec resource) =>
        stored?.Resources.FirstOrDefault(old =>
            (old.Name, old.Type, old.Text("path")) == (resource.Name, resource.Type, resource.Text("path"))
            && IsOpen(old)
            && (IsOnLoopback(role, resource) || !IsOnLoopback(stored, old))
        );
}
