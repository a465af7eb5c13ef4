using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The keys of a <c>disk</c> resource that say where its storage is.</summary>
/// <param name="Replaces">The lost device, to which the cluster then refuses to change back.</param>
internal sealed record DiskDeclaration(
    string Device,
    string? ChapUser = null,
    string? ChapSecretFile = null,
    string? Replaces = null
)
{
    public static DiskDeclaration Of(ResourceSpec disk) =>
        new(disk.RequiredText("device"), disk.Text("chap-user"), disk.Text("chap-secret-file"), disk.Text("replaces"));

    /// <summary>Returns the resource with these keys. Its mount stays, as does fencing that still applies.</summary>
    public ResourceSpec ApplyTo(ResourceSpec disk)
    {
        (string Key, string? Value)[] keys =
        [
            ("device", Device),
            ("chap-user", ChapUser),
            ("chap-secret-file", ChapSecretFile),
            ("replaces", Replaces),
        ];
        var properties = DiskSource.Parse(Device).NeedsFencing ? disk.Properties : disk.Properties.Remove("fence");
        foreach (var (key, value) in keys)
            properties = value is null ? properties.Remove(key) : properties.SetItem(key, PropertyValue.Of(value));
        return disk with { Properties = properties };
    }
}
