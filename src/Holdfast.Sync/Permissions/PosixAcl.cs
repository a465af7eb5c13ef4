using System.Buffers.Binary;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Permissions;

/// <summary>The effective permissions of a mode or an ACL, each from 0 to 7. The mask is already applied.</summary>
internal sealed record PosixAcl(int Owner, int Group, int Other)
{
    public const string AccessName = "system.posix_acl_access";
    public const string DefaultName = "system.posix_acl_default";
    public const uint PermissionBits = 0b111_111_111;

    private const int Format = 2;
    private const int HeaderLength = 4;
    private const int EntryLength = 8;

    // The numbers of Linux's extended attribute, in the order in which it lists the entries.
    private enum Tag : ushort
    {
        Owner = 1,
        User = 2,
        OwningGroup = 4,
        Group = 8,
        Mask = 0x10,
        Other = 0x20,
    }

    public Dictionary<uint, int> Users { get; init; } = [];

    public Dictionary<uint, int> Groups { get; init; } = [];

    /// <summary>Gets whether a mode alone cannot express it.</summary>
    public bool IsExtended => Users.Count + Groups.Count > 0;

    public uint Mode => ToMode(Owner, IsExtended ? Mask : Group, Other);

    /// <summary>Gets the widest mode that gives nobody more than this does.</summary>
    public uint ModeWithoutAcl
    {
        get
        {
            var users = Users.Values.Aggregate(7, (all, one) => all & one);
            return ToMode(Owner, Group & users, Groups.Values.Aggregate(Other & users, (all, one) => all & one));
        }
    }

    // Linux ignores an ACL whose mask is empty, also its entries that deny.
    private int Mask =>
        Users.Values.Concat(Groups.Values).Aggregate(Group, (all, one) => all | one) is > 0 and var mask ? mask : Other;

    public static PosixAcl Of(EntryMetadata metadata) => Of(metadata.Mode, metadata.Find(AccessName));

    /// <param name="mode">Overrides the ACL's owner, mask and other entries, as chmod does.</param>
    public static PosixAcl Of(uint mode, byte[]? value)
    {
        var mask = (int)(mode >> 3) & 7;
        var acl = new PosixAcl((int)(mode >> 6) & 7, mask, (int)mode & 7);
        var entries = value is null || mask == 0 ? [] : Read(value);
        if (!entries.Exists(entry => entry.Tag == Tag.Mask))
            return acl;

        foreach (var (tag, permissions, id) in entries.Where(entry => entry.Tag is Tag.User or Tag.Group))
            (tag == Tag.User ? acl.Users : acl.Groups)[id] = permissions & mask;
        return acl with { Group = entries.Find(entry => entry.Tag == Tag.OwningGroup).Permissions & mask };
    }

    /// <summary>The mode that an ACL shows.</summary>
    public static uint ModeOf(byte[] value)
    {
        var entries = Read(value);
        return ToMode(Of(Tag.Owner), Of(GroupClass(entries)), Of(Tag.Other));

        int Of(Tag tag) => entries.Find(entry => entry.Tag == tag).Permissions;
    }

    /// <summary>The ACL after a chmod; null if the mode alone expresses it.</summary>
    public static byte[]? WithMode(byte[] value, uint mode)
    {
        var entries = Read(value);
        return GroupClass(entries) == Tag.Mask ? Write(entries.ConvertAll(Change)) : null;

        Entry Change(Entry entry) =>
            entry.Tag switch
            {
                Tag.Owner => entry with { Permissions = (int)(mode >> 6) & 7 },
                Tag.Mask => entry with { Permissions = (int)(mode >> 3) & 7 },
                Tag.Other => entry with { Permissions = (int)mode & 7 },
                _ => entry,
            };
    }

    /// <summary>The named users and groups of an ACL.</summary>
    public static IEnumerable<(bool IsGroup, uint Id)> AccountsOf(byte[] value) =>
        from entry in Read(value)
        where entry.Tag is Tag.User or Tag.Group
        select (entry.Tag == Tag.Group, entry.Id);

    /// <summary>The same ACL with other IDs for its named users and groups.</summary>
    public static byte[] Renumber(byte[] value, Func<bool, uint, uint> map) =>
        Write([
            .. Read(value)
                .Select(entry =>
                    entry.Tag is Tag.User or Tag.Group
                        ? entry with
                        {
                            Id = map(entry.Tag == Tag.Group, entry.Id),
                        }
                        : entry
                )
                .OrderBy(entry => (entry.Tag, entry.Id)),
        ]);

    public byte[] Encode() =>
        Write([
            new(Tag.Owner, Owner),
            .. Users.OrderBy(user => user.Key).Select(user => new Entry(Tag.User, user.Value, user.Key)),
            new(Tag.OwningGroup, Group),
            .. Groups.OrderBy(group => group.Key).Select(group => new Entry(Tag.Group, group.Value, group.Key)),
            .. IsExtended ? [new Entry(Tag.Mask, Mask)] : Array.Empty<Entry>(),
            new(Tag.Other, Other),
        ]);

    private static uint ToMode(int owner, int group, int other) => (uint)((owner << 6) | (group << 3) | other);

    private static Tag GroupClass(List<Entry> entries) =>
        entries.Exists(entry => entry.Tag == Tag.Mask) ? Tag.Mask : Tag.OwningGroup;

    private static List<Entry> Read(ReadOnlySpan<byte> value)
    {
        List<Entry> entries = [];
        for (var at = HeaderLength; at + EntryLength <= value.Length; at += EntryLength)
        {
            entries.Add(
                new(
                    (Tag)BinaryPrimitives.ReadUInt16LittleEndian(value[at..]),
                    value[at + 2] & 7,
                    BinaryPrimitives.ReadUInt32LittleEndian(value[(at + 4)..])
                )
            );
        }

        return entries;
    }

    private static byte[] Write(List<Entry> entries)
    {
        var value = new byte[HeaderLength + (entries.Count * EntryLength)];
        value[0] = Format;
        foreach (var (index, entry) in entries.Index())
        {
            var bytes = value.AsSpan(HeaderLength + (index * EntryLength));
            (bytes[0], bytes[2]) = ((byte)entry.Tag, (byte)entry.Permissions);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes[4..], entry.Id);
        }

        return value;
    }

    private readonly record struct Entry(Tag Tag, int Permissions, uint Id = uint.MaxValue);
}
