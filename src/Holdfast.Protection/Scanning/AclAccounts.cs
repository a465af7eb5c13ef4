using System.Buffers.Binary;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Scanning;

/// <summary>Reads and changes the users and groups that a POSIX ACL names, in Linux's extended attribute.</summary>
internal static class AclAccounts
{
    private const int HeaderLength = 4;
    private const int EntryLength = 8;
    private const int IdOffset = 4;
    private const byte UserTag = 2;
    private const byte GroupTag = 8;

    public static IEnumerable<(bool IsGroup, uint Id)> In(Node node) =>
        node.ExtendedAttributes.Count == 0
            ? []
            : from attribute in node.ExtendedAttributes
            where IsAcl(attribute)
            from entry in EntriesOf(attribute)
            where entry[0] is UserTag or GroupTag
            select (entry[0] == GroupTag, IdOf(entry));

    /// <param name="map">Gets whether it is a group, and its ID.</param>
    public static ExtendedAttribute Map(ExtendedAttribute attribute, Func<bool, uint, uint> map)
    {
        if (!IsAcl(attribute))
            return attribute;
        var entries = EntriesOf(attribute).ToList();
        foreach (var entry in entries.Where(entry => entry[0] is UserTag or GroupTag))
            BinaryPrimitives.WriteUInt32LittleEndian(entry.AsSpan(IdOffset), map(entry[0] == GroupTag, IdOf(entry)));
        var sorted = entries.OrderBy(entry => entry[0]).ThenBy(IdOf).SelectMany(entry => entry);
        return attribute with { Value = [.. attribute.Value[..HeaderLength], .. sorted] };
    }

    private static bool IsAcl(ExtendedAttribute attribute) =>
        attribute.Name is "system.posix_acl_access" or "system.posix_acl_default"
        && attribute.Value.Length % EntryLength == HeaderLength;

    private static IEnumerable<byte[]> EntriesOf(ExtendedAttribute acl) => acl.Value[HeaderLength..].Chunk(EntryLength);

    private static uint IdOf(byte[] entry) => BinaryPrimitives.ReadUInt32LittleEndian(entry.AsSpan(IdOffset));
}
