using System.Buffers.Binary;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>POSIX ACLs, as Linux stores them in extended attributes.</summary>
internal static class AccessLists
{
    private const int HeaderBytes = 4;
    private const int EntryBytes = 8;
    private const ushort NamedUser = 0x02;
    private const ushort NamedGroup = 0x08;

    /// <summary>
    /// Returns an attribute's value without the ACL entries that name no account. A backup in a user namespace reads
    /// the ID -1 for every account that the namespace lacks, and Linux refuses a list with such an entry.
    /// </summary>
    public static byte[] WithoutUnknownAccounts(ExtendedAttribute attribute)
    {
        var value = attribute.Value;
        if (
            attribute.Name is not ("system.posix_acl_access" or "system.posix_acl_default")
            || value.Length % EntryBytes != HeaderBytes
        )
            return value;

        var entries = value[HeaderBytes..].Chunk(EntryBytes).Where(entry => !NamesNoAccount(entry));
        return [.. value[..HeaderBytes], .. entries.SelectMany(entry => entry)];
    }

    private static bool NamesNoAccount(ReadOnlySpan<byte> entry) =>
        BinaryPrimitives.ReadUInt16LittleEndian(entry) is NamedUser or NamedGroup
        && BinaryPrimitives.ReadUInt32LittleEndian(entry[4..]) == uint.MaxValue;
}
