using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Accounts;

/// <summary>A user account. All lookups go through NSS, so LDAP and other directory accounts are found too.</summary>
/// <param name="Groups">The primary group first, then every other.</param>
public sealed unsafe record Account(string Name, uint UserId, uint[] Groups)
{
    private const int FirstBufferBytes = 4096;
    private const int MaxBufferBytes = 64 << 20;

    private delegate int Query(LibC.NssEntry* entry, byte* buffer, nuint length, LibC.NssEntry** found);

    public bool IsRoot => UserId == 0;

    /// <summary>Returns the account, or null when there is none of this name.</summary>
    public static Account? Find(string name) =>
        Lookup((entry, buffer, length, found) => LibC.getpwnam_r(name, entry, buffer, length, found)) is { } user
            ? new(name, user.Entry.UserId, GroupsOf(user.Name, user.Entry.GroupId))
            : null;

    /// <summary>Returns the name of a user, or null when there is none.</summary>
    public static string? NameOfUser(uint id) =>
        Lookup((entry, buffer, length, found) => LibC.getpwuid_r(id, entry, buffer, length, found))?.Name;

    /// <summary>Returns the name of a group, or null when there is none.</summary>
    public static string? NameOfGroup(uint id) =>
        Lookup((entry, buffer, length, found) => LibC.getgrgid_r(id, entry, buffer, length, found))?.Name;

    /// <summary>Returns the ID of a group, or null when there is none of this name.</summary>
    public static uint? IdOfGroup(string name) =>
        // In struct group, the ID is where struct passwd has the user's.
        Lookup((entry, buffer, length, found) => LibC.getgrnam_r(name, entry, buffer, length, found))?.Entry.UserId;

    /// <summary>Makes this account the owner of a file or directory.</summary>
    public void Give(string path)
    {
        if (LibC.chown(path, UserId, uint.MaxValue) != 0)
            throw Errno.Failure($"Cannot change the owner of {path} to {Name}");
    }

    // A group's entry lists all its members, so no fixed buffer is large enough.
    private static (string Name, LibC.NssEntry Entry)? Lookup(Query query)
    {
        for (var length = FirstBufferBytes; length <= MaxBufferBytes; length *= 4)
        {
            fixed (byte* buffer = new byte[length])
            {
                LibC.NssEntry entry;
                LibC.NssEntry* found;
                var error = query(&entry, buffer, (nuint)length, &found);
                if (error != Errno.OutOfRange)
                    return error == 0 && found != null ? (Marshal.PtrToStringUTF8(entry.Name)!, entry) : null;
            }
        }

        return null;
    }

    private static uint[] GroupsOf(string name, uint primary)
    {
        var groups = new uint[64];
        var count = groups.Length;
        while (LibC.getgrouplist(name, primary, groups, ref count) < 0)
        {
            if (count <= groups.Length)
                return [primary];
            groups = new uint[count];
        }

        return groups[..count];
    }
}
