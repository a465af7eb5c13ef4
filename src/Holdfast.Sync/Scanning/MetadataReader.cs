using System.Text;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Scanning;

internal static class MetadataReader
{
    public const string Capability = "security.capability";

    public static EntryMetadata Read(Location location, in DiskStat stat)
    {
        if (stat.Kind is not (EntryKind.File or EntryKind.Directory))
            return Of(stat);

        // Opening the file instead would break the oplocks of a file server's clients.
        byte[] path =
        [
            .. Encoding.ASCII.GetBytes(Location.ProcPath(location.Directory)),
            (byte)'/',
            .. location.Name,
            0,
        ];
        var attributes = ExtendedAttributes.Of(path);
        if (WindowsMetadata.Read(location, stat) is [_, ..] windows)
            attributes = [.. attributes.Where(listed => !WindowsMetadata.Includes(listed.Name)), .. windows];
        return attributes.Count == 0 ? Of(stat) : Of(stat) with { Attributes = Sorted(attributes.Where(IsSynced)) };
    }

    /// <summary>The metadata without extended attributes.</summary>
    public static EntryMetadata Of(in DiskStat stat) =>
        new()
        {
            Mode = stat.Mode,
            Uid = stat.Uid,
            Gid = stat.Gid,
            ModifiedNanoseconds = stat.Identity.Modified,
        };

    /// <summary>Leaves out what a machine's policy or a file system generates by itself.</summary>
    public static bool IsSynced(ExtendedAttribute attribute) =>
        attribute.Name is not ("security.selinux" or "security.ima" or "security.evm")
        && !attribute.Name.StartsWith("trusted.SGI_ACL_", StringComparison.Ordinal) // XFS's own copy of the ACLs
        && (
            !attribute.Name.StartsWith("system.", StringComparison.Ordinal)
            || IsAcl(attribute)
            || attribute.Name == WindowsMetadata.Acl
        );

    public static bool IsAcl(ExtendedAttribute attribute) =>
        attribute.Name is PosixAcl.AccessName or PosixAcl.DefaultName;

    /// <summary>Whether an attribute holds an ACL that is copied but not understood.</summary>
    public static bool IsForeignAcl(string name) =>
        name is "security.NTACL" or "security.nfs4acl_ndr" or WindowsMetadata.Acl;

    /// <summary>
    /// Applies to the recorded metadata only what changed on disk, so that an owner, an attribute or a precision that
    /// this endpoint could not store does not travel back as a change.
    /// </summary>
    public static EntryMetadata Merge(EntryMetadata recorded, EntryMetadata before, EntryMetadata now)
    {
        var changed = now.Attributes.Where(attribute => !Contains(before, attribute)).ToList();
        var removed = before.Attributes.Where(old => now.Attributes.All(attribute => attribute.Name != old.Name));
        var replaced = changed.Concat(removed).Select(attribute => attribute.Name).ToHashSet();
        return new()
        {
            Mode = (now.Mode == before.Mode ? recorded : now).Mode,
            Uid = (now.Uid == before.Uid ? recorded : now).Uid,
            Gid = (now.Gid == before.Gid ? recorded : now).Gid,
            ModifiedNanoseconds = (
                now.ModifiedNanoseconds == before.ModifiedNanoseconds ? recorded : now
            ).ModifiedNanoseconds,
            Attributes = Sorted(recorded.Attributes.Where(old => !replaced.Contains(old.Name)).Concat(changed)),
        };
    }

    /// <summary>
    /// Removes setuid, setgid and capabilities that the file does not have on disk. Here, nothing kept users from
    /// editing it, and their content must not gain those privileges at a peer.
    /// </summary>
    public static EntryMetadata WithoutUnstoredPrivileges(EntryMetadata recorded, EntryMetadata onDisk)
    {
        const uint SetUid = (uint)UnixFileMode.SetUser;
        const uint SetGid = (uint)UnixFileMode.SetGroup;
        var stored =
            onDisk.Mode & ((onDisk.Uid == recorded.Uid ? SetUid : 0) | (onDisk.Gid == recorded.Gid ? SetGid : 0));
        return recorded with
        {
            Mode = recorded.Mode & (~(SetUid | SetGid) | stored),
            Attributes = [.. recorded.Attributes.Where(own => own.Name != Capability || Contains(onDisk, own))],
        };
    }

    public static bool Contains(EntryMetadata metadata, ExtendedAttribute attribute) =>
        metadata.Attributes.Any(own => own.Name == attribute.Name && own.Value.AsSpan().SequenceEqual(attribute.Value));

    private static List<ExtendedAttribute> Sorted(IEnumerable<ExtendedAttribute> attributes) =>
        [.. attributes.OrderBy(attribute => attribute.Name, StringComparer.Ordinal)];
}
