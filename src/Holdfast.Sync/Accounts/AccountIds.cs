using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Accounts;

/// <summary>Finds and replaces the IDs in metadata: its owner, its group and the entries of its ACLs. Pure.</summary>
internal static class AccountIds
{
    /// <summary>Root and <see cref="AccessOverride.Unchanged"/> mean the same everywhere.</summary>
    public static bool IsUniversal(uint id) => id is 0 or AccessOverride.Unchanged;

    public static IEnumerable<(bool IsGroup, uint Id)> Of(EntryMetadata metadata) =>
        metadata
            .Attributes.Where(MetadataReader.IsAcl)
            .SelectMany(acl => PosixAcl.AccountsOf(acl.Value))
            .Prepend((true, metadata.Gid))
            .Prepend((false, metadata.Uid))
            .Where(account => !IsUniversal(account.Item2));

    /// <summary>Returns the same object if nothing changes.</summary>
    public static EntryMetadata Map(EntryMetadata metadata, Func<bool, uint, uint> map)
    {
        var (uid, gid) = (One(false, metadata.Uid), One(true, metadata.Gid));
        var result = (uid, gid) == (metadata.Uid, metadata.Gid) ? metadata : metadata with { Uid = uid, Gid = gid };
        if (metadata.Attributes.Count == 0)
            return result;
        foreach (var acl in metadata.Attributes.Where(MetadataReader.IsAcl))
            result = result.With(acl.Name, PosixAcl.Renumber(acl.Value, One));
        return result;

        uint One(bool isGroup, uint id) => IsUniversal(id) ? id : map(isGroup, id);
    }

    /// <summary>The mode, the owners, the ACLs and the capabilities alone.</summary>
    public static EntryMetadata AccessOf(EntryMetadata metadata) =>
        metadata with
        {
            ModifiedNanoseconds = 0,
            Attributes =
            [
                .. metadata.Attributes.Where(one => MetadataReader.IsAcl(one) || one.Name == MetadataReader.Capability),
            ],
        };
}
