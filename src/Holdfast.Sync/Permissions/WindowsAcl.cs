using System.Buffers.Binary;

namespace Holdfast.Sync.Permissions;

/// <summary>The owner, group and DACL of a self-relative security descriptor ([MS-DTYP] 2.4.6).</summary>
internal sealed record WindowsAcl(ushort Control, byte[] Owner, byte[] Group, byte[] Dacl)
{
    private const int HeaderLength = 20;
    private const int ListHeaderLength = 8;
    private const ushort DaclPresent = 0x4;
    private const ushort AutoInheritRequired = 0x100;
    private const ushort AutoInherited = 0x400;
    private const ushort Protected = 0x1000;
    private const ushort SelfRelative = 0x8000;
    private const byte DenyEntry = 1;
    private const byte InheritedEntry = 0x10;

    /// <summary>Gets whether it can allow less than its directory: it blocks inheritance, or denies by itself.</summary>
    public bool Restricts =>
        (Control & Protected) != 0
        || Entries(Dacl)!.Exists(entry => entry[0] == DenyEntry && (entry[1] & InheritedEntry) == 0);

    /// <summary>Returns null if the bytes are no descriptor.</summary>
    public static WindowsAcl? Parse(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderLength || bytes[0] != 1)
            return null;
        var control = BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]) & (DaclPresent | AutoInherited | Protected);
        if (
            Part(bytes, 4, isList: false) is not { } owner
            || Part(bytes, 8, isList: false) is not { } group
            || Part(bytes, 16, isList: true) is not { } list
            || Entries(list) is not { } entries
        )
            return null;

        // Servers differ in the list's revision and in its unused space.
        byte[] dacl = list.Length == 0 ? [] : [.. list[..ListHeaderLength], .. entries.SelectMany(entry => entry)];
        if (dacl.Length > 0)
        {
            dacl[0] = entries.TrueForAll(entry => entry[0] <= DenyEntry) ? (byte)2 : dacl[0];
            BinaryPrimitives.WriteUInt16LittleEndian(dacl.AsSpan(2), (ushort)dacl.Length);
        }

        return new((ushort)control, owner, group, dacl);
    }

    /// <summary>The same owner, with a list that inherits nothing and admits only the owner, also beneath.</summary>
    public WindowsAcl ForOwnerOnly()
    {
        const byte ToChildren = 0x3;
        byte[] fullControl = [0xFF, 0x01, 0x1F, 0x00];
        byte[] entry = [0, ToChildren, (byte)(8 + Owner.Length), 0, .. fullControl, .. Owner];
        byte[] list = [2, 0, (byte)(ListHeaderLength + entry.Length), 0, 1, 0, 0, 0, .. entry];
        return this with { Control = DaclPresent | Protected, Dacl = list };
    }

    public bool HasSameList(WindowsAcl other) =>
        (Control & Protected) == (other.Control & Protected) && Dacl.AsSpan().SequenceEqual(other.Dacl);

    /// <summary>Returns the same bytes for the same descriptor, whichever server it came from.</summary>
    /// <param name="toSet">Adds the request without which a server drops the flag of automatic inheritance.</param>
    public byte[] Encode(bool toSet = false)
    {
        byte[] bytes = [1, .. new byte[HeaderLength - 1], .. Owner, .. Group, .. Dacl];
        var request = toSet && (Control & AutoInherited) != 0 ? AutoInheritRequired : 0;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(2), (ushort)(Control | SelfRelative | request));
        var offset = HeaderLength;
        foreach (var (field, part) in new[] { (4, Owner), (8, Group), (16, Dacl) })
        {
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(field), part.Length == 0 ? 0 : offset);
            offset += part.Length;
        }

        return bytes;
    }

    // An absent part has no bytes, and an invalid one is null.
    private static byte[]? Part(ReadOnlySpan<byte> bytes, int field, bool isList)
    {
        var offset = BinaryPrimitives.ReadUInt32LittleEndian(bytes[field..]);
        if (offset == 0)
            return [];
        if (offset > bytes.Length - 8)
            return null;
        var rest = bytes[(int)offset..];
        var length = isList ? BinaryPrimitives.ReadUInt16LittleEndian(rest[2..]) : 8 + (4 * rest[1]);
        return length >= 8 && length <= rest.Length ? rest[..length].ToArray() : null;
    }

    private static List<byte[]>? Entries(ReadOnlySpan<byte> list)
    {
        List<byte[]> entries = [];
        if (list.IsEmpty)
            return entries;
        var rest = list[ListHeaderLength..];
        while (entries.Count < BinaryPrimitives.ReadUInt16LittleEndian(list[4..]))
        {
            var length = rest.Length < 4 ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(rest[2..]);
            if (length < 4 || length > rest.Length)
                return null;
            entries.Add(rest[..length].ToArray());
            rest = rest[length..];
        }

        return entries;
    }
}
