using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>Sets <see cref="WindowsMetadata"/> on an SMB share. What an entry lacks stays as the server made it.</summary>
internal static unsafe class WindowsMetadataApplier
{
    private const string AclWithoutOwner = "system.cifs_acl";
    private const uint ReadOnly = 0x1;
    private const uint Hidden = 0x2;

    // Directory, archive, temporary and offline.
    private const uint KeptFlags = 0x1130;

    // No flag at all would mean "unchanged".
    private const uint Normal = 0x80;

    /// <summary>The ACL comes last, because it can deny the other changes.</summary>
    public static SyncProblem? Apply(Descriptor file, EntryMetadata wanted)
    {
        SyncProblem? lost = null;
        int error;
        if (
            wanted.Find(WindowsMetadata.Created) is { } created
            && (error = Set(file, WindowsMetadata.Created, created)) != 0
        )
            lost = Lost("the creation time", error);
        if (
            wanted.Find(WindowsMetadata.Flags) is { Length: sizeof(uint) } flags
            && (error = SetFlags(file, BinaryPrimitives.ReadUInt32LittleEndian(flags))) != 0
        )
            lost = Lost("the DOS attributes", error);
        return (WindowsAcl.Parse(wanted.Find(WindowsMetadata.Acl)) is { } acl ? SetAcl(file, acl) : null) ?? lost;
    }

    /// <summary>Gives a new file the ACL of the one that it will replace.</summary>
    public static SyncProblem? KeepAcl(Descriptor replaced, Descriptor file) =>
        ReadAcl(replaced) is { } acl ? SetAcl(file, acl) : null;

    /// <summary>Closes a directory to all but its owner, if the mount's account may change its ACL.</summary>
    public static void MakePrivate(Descriptor directory)
    {
        if (ReadAcl(directory) is { Owner.Length: > 0 } acl && !acl.HasSameList(acl.ForOwnerOnly()))
            _ = Set(directory, AclWithoutOwner, acl.ForOwnerOnly().Encode(toSet: true));
    }

    public static void Hide(Descriptor directory) => _ = SetFlags(directory, Hidden);

    /// <summary>A server refuses to remove a directory that has the read-only attribute, as Explorer's custom ones do.</summary>
    public static void RemoveDirectory(Location location)
    {
        using var directory = location.Open(LibC.PathOnly);
        var flags = VolumeStat.Of(directory).IsSmb ? WindowsMetadata.ReadFlags(directory) : 0;
        var isUnlocked = (flags & ReadOnly) != 0 && SetFlags(directory, flags & ~ReadOnly) == 0;
        try
        {
            location.RemoveDirectory();
        }
        catch (LinuxError) when (isUnlocked)
        {
            _ = SetFlags(directory, flags);
            throw;
        }
    }

    private static WindowsAcl? ReadAcl(Descriptor file) =>
        WindowsMetadata.TryGet(file, WindowsMetadata.Acl, out var error) is { } value ? WindowsAcl.Parse(value)
        : error == Errno.NotSupported ? null
        : throw new LinuxError(error, "read the Windows ACL");

    private static SyncProblem? SetAcl(Descriptor file, WindowsAcl wanted)
    {
        var current = ReadAcl(file);
        if (current?.Encode().AsSpan().SequenceEqual(wanted.Encode()) == true)
            return null;
        var value = wanted.Encode(toSet: true);
        if (Set(file, WindowsMetadata.Acl, value) == 0)
            return null;

        // Only an administrator can give a file away, and only to an account that the server knows.
        var error = current?.HasSameList(wanted) == true ? 0 : Set(file, AclWithoutOwner, value);
        if (error == 0)
            return SyncProblems.WindowsOwnerLost;
        var lost = Lost("the Windows ACL", error);
        return wanted.Restricts
            ? throw new LinuxError(
                Errno.AccessDenied,
                "set the Windows ACL",
                "it restricts access, and setting it needs Full Control on the share"
            )
            : lost;
    }

    private static int SetFlags(Descriptor file, uint wanted)
    {
        var flags = (WindowsMetadata.ReadFlags(file) & KeptFlags) | (wanted & WindowsMetadata.SyncedFlags);
        var value = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(value, flags == 0 ? Normal : flags);
        return Set(file, WindowsMetadata.Flags, value);
    }

    // Anything but a refusal, such as a lost connection, fails the path.
    private static SyncProblem Lost(string what, int error) =>
        error
            is Errno.AccessDenied
                or Errno.NotPermitted
                or Errno.NotSupported
                or Errno.InvalidArgument
                or Errno.OutOfRange
            ? SyncProblems.MetadataLost($"{what} ({Marshal.GetPInvokeErrorMessage(error)})")
            : throw new LinuxError(error, $"set {what}");

    // Returns the error number.
    private static int Set(Descriptor file, string name, byte[] value)
    {
        fixed (
            byte* path = LinuxPath.Of(Location.ProcPath(file)).Terminated,
                attribute = LinuxPath.Of(name).Terminated,
                bytes = value
        )
            return LibC.setxattr(path, attribute, bytes, (nuint)value.Length, 0) == 0
                ? 0
                : Marshal.GetLastPInvokeError();
    }
}
