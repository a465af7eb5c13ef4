using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Iscsi;

namespace Holdfast.Contracts.Disks;

/// <summary>What the <c>device</c> of a <c>disk</c> resource names (ADR 175).</summary>
public abstract record DiskSource
{
    private DiskSource() { }

    /// <summary>Gets whether a lost owner could still write to it, unless it is fenced or reserved.</summary>
    public virtual bool NeedsFencing => true;

    /// <summary>Gets the name that means the same disk on every node; null for one such as /dev/sdb.</summary>
    public virtual string? GlobalName => Uuid?.ToUpperInvariant();

    /// <summary>Gets the file system's UUID, if it is named by that.</summary>
    public string? Uuid { get; private init; }

    /// <summary>Gets the file system's label, if it is named by that.</summary>
    public string? Label { get; private init; }

    /// <summary>Gets whether the name disappears while a recovery writes the disk.</summary>
    public bool IsNamedByContent => (Uuid ?? Label) is not null;

    public static DiskSource Parse(string device) =>
        IscsiLun.Parse(device) is { } lun ? new Iscsi(lun)
        : IscsiLun.IsUrl(device) ? new InvalidUrl()
        : DiskRecords.NameIn(device) is { } name ? new Replicated(name)
        : After(device, "UUID=") is { } uuid ? new AnyWithUuid { Uuid = uuid }
        : After(device, "/dev/") is null ? new Image(device)
        : new BlockDevice(device)
        {
            Uuid = After(device, "/dev/disk/by-uuid/"),
            Label = After(device, "/dev/disk/by-label/"),
        };

    /// <summary>Returns null for a resource of another type, or without a device.</summary>
    public static DiskSource? Of(ResourceSpec resource) =>
        resource.Type == "disk" && resource.Text("device") is { } device ? Parse(device) : null;

    private static string? After(string text, string prefix) =>
        text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..] : null;

    /// <summary>A path below /dev.</summary>
    public sealed record BlockDevice(string Path) : DiskSource
    {
        public override string? GlobalName =>
            (After(Path, "/dev/disk/by-id/") ?? After(Path, "/dev/disk/by-partuuid/")) is null ? base.GlobalName : Path;
    }

    /// <summary>Whichever device has the <see cref="Uuid"/>. A clone has it too.</summary>
    public sealed record AnyWithUuid : DiskSource;

    /// <summary>A file, which is mounted through a loop device.</summary>
    public sealed record Image(string Path) : DiskSource;

    /// <summary>A LUN, to which only the role's owner is logged in.</summary>
    public sealed record Iscsi(IscsiLun Lun) : DiskSource
    {
        public override string GlobalName => $"{Lun.Target}/{Lun.Lun}";
    }

    /// <summary>Text that is meant as an iSCSI URL. It is not kept, because it may contain a secret.</summary>
    public sealed record InvalidUrl : DiskSource;

    /// <summary>A replicated disk. Only a node with a current copy can own its role, and open it.</summary>
    public sealed record Replicated(string Name) : DiskSource
    {
        public override bool NeedsFencing => false;

        public override string GlobalName => DiskRecords.DevicePrefix + Name;
    }
}
