using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Scanning;

/// <summary>
/// Reads the Windows ACL, DOS attributes and creation time of a file on an SMB share. The kernel's client offers them
/// as extended attributes that it does not list (ADR 110).
/// </summary>
internal static unsafe class WindowsMetadata
{
    public const string Acl = "system.cifs_ntsd";
    public const string Flags = "user.cifs.dosattrib";
    public const string Created = "user.cifs.creationtime";

    /// <summary>Read-only, hidden, system and not indexed. Every write and every backup changes "archive".</summary>
    public const uint SyncedFlags = 0x2007;

    public static bool Includes(string name) => name is Acl or Flags or Created;

    /// <summary>Returns nothing for other file systems, and for a share that is mounted with nouser_xattr.</summary>
    public static ExtendedAttribute[] Read(Location location, in DiskStat stat)
    {
        if (stat.DeviceMajor != 0)
            return [];
        using var file = location.Open(LibC.PathOnly);
        var value = TryGet(file, Acl, out var error);
        if (
            error is Errno.NotSupported or Errno.NoData
            || !IsOffered(string.Create(CultureInfo.InvariantCulture, $"0:{stat.DeviceMinor}"))
        )
            return [];
        var acl = WindowsAcl.Parse(value)
            ?? throw new LinuxError(error == 0 ? Errno.InputOutput : error, "read the Windows ACL");
        var flags = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(flags, ReadFlags(file) & SyncedFlags);
        return [new(Acl, acl.Encode()), new(Created, Get(file, Created)), new(Flags, flags)];
    }

    public static uint ReadFlags(Descriptor file) => BinaryPrimitives.ReadUInt32LittleEndian(Get(file, Flags));

    /// <summary>
    /// Completes a record from a time when the share's Windows metadata was not read, so that seeing it is no change.
    /// Returns null for any other record.
    /// </summary>
    public static EntryMetadata? Complete(EntryMetadata before, EntryMetadata now) =>
        now.Find(Acl) is null || before.Find(Acl) is not null
            ? null
            : before.With(Acl, now.Find(Acl)).With(Flags, now.Find(Flags)).With(Created, now.Find(Created));

    /// <summary>Also works on an O_PATH descriptor.</summary>
    public static byte[]? TryGet(Descriptor file, string name, out int error)
    {
        for (var capacity = 1024; ; capacity = 64 << 10)
        {
            var value = new byte[capacity];
            fixed (
                byte* path = LinuxPath.Of(Location.ProcPath(file)).Terminated,
                    attribute = LinuxPath.Of(name).Terminated,
                    bytes = value
            )
            {
                var length = LibC.getxattr(path, attribute, bytes, (nuint)capacity);
                error = length < 0 ? Marshal.GetLastPInvokeError() : 0;
                if (error != Errno.OutOfRange || capacity > 1024)
                    return length < 0 ? null : value[..(int)length];
            }
        }
    }

    private static byte[] Get(Descriptor file, string name) =>
        TryGet(file, name, out var error) ?? throw new LinuxError(error, "read the DOS attributes");

    private static bool IsOffered(string device) =>
        MountTable.Read().FirstOrDefault(mount => mount.DeviceNumber == device)
            is { FileSystem: "cifs" or "smb3" } share
        && !share.Options.Split(',').Contains("nouser_xattr");
}
