using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>Sets owner, attributes, ACLs, mode and mtime, in this order, because each can undo the next.</summary>
/// <remarks>
/// What the account or the file system cannot store is a warning. A full disk or an I/O error throws.
/// </remarks>
internal static unsafe class MetadataApplier
{
    public const uint OwnerAccess = 0b111_000_000;

    private const uint SetUid = 0x800;
    private const uint SetGid = 0x400;

    /// <summary>For a file that the endpoint has just created and still has open.</summary>
    public static SyncProblem? ApplyToNew(Descriptor file, EntryMetadata wanted, bool narrowsLostGroup = false)
    {
        SyncProblem? lost = null;
        var windows = SplitOffWindows(file, ref wanted);
        var mode = SetOwner(file, wanted, ref lost);
        if (wanted.Attributes.Count > 0 && !SetAttributes(file, wanted, EntryMetadata.None, ref lost))
            mode = WithoutAcl(mode, wanted);
        if (narrowsLostGroup && lost is not null)
            mode = ForActualGroup(file, mode, wanted);
        Check(LibC.fchmod(file.Number, mode), "the mode", ref lost);
        var times = stackalloc long[4];
        Location.FillTimes(times, wanted.ModifiedNanoseconds);
        Check(LibC.futimens(file.Number, times), "the modification time", ref lost);
        return (windows is null ? null : WindowsMetadataApplier.Apply(file, windows)) ?? lost;
    }

    /// <summary>Changes what differs, provided that the name still belongs to the expected inode.</summary>
    public static SyncProblem? Apply(
        Location location,
        ulong inode,
        EntryMetadata wanted,
        bool narrowsLostGroup = false
    )
    {
        using var file = location.Open(LibC.PathOnly);
        var stat = DiskStat.Of(file);
        if (stat.Identity.Inode != inode && VolumeStat.Of(file).IsNative)
            throw new LinuxError(Errno.NoSuchFile, "open");

        SyncProblem? lost = null;
        var current = MetadataReader.Read(location, stat);
        var windows = SplitOffWindows(file, ref wanted);
        _ = SplitOffWindows(file, ref current);
        if (stat.Kind == EntryKind.Directory)
            wanted = AccessOverride.Resolve(wanted, current);
        var ownerDiffers = (current.Uid, current.Gid) != (wanted.Uid, wanted.Gid);
        var mode = ownerDiffers ? SetOwner(file, wanted, ref lost) : wanted.Mode;
        if (stat.Kind != EntryKind.Symlink && !current.EqualsExceptTime(wanted))
        {
            // Only who may write a file may change its user attributes.
            if (current.Attributes.Count + wanted.Attributes.Count > 0 && !Environment.IsPrivilegedProcess)
                _ = file.SetMode(stat.Mode | 0b010_000_000);
            if (!SetAttributes(file, wanted, current, ref lost))
                mode = WithoutAcl(mode, wanted);
            if (narrowsLostGroup && lost is not null)
                mode = ForActualGroup(file, mode, wanted);
            Check(file.SetMode(mode), "the mode", ref lost);
        }

        if (current.ModifiedNanoseconds != wanted.ModifiedNanoseconds)
            Check(location.TrySetModified(wanted.ModifiedNanoseconds) ? 0 : -1, "the modification time", ref lost);
        return (windows is null ? null : WindowsMetadataApplier.Apply(file, windows)) ?? lost;
    }

    // On an SMB share, these are no extended attributes. Returns the metadata with them, or null if there are none.
    private static EntryMetadata? SplitOffWindows(Descriptor file, ref EntryMetadata metadata)
    {
        var all = metadata;
        if (!all.Attributes.Any(attribute => WindowsMetadata.Includes(attribute.Name)) || !VolumeStat.Of(file).IsSmb)
            return null;
        metadata = all with { Attributes = [.. all.Attributes.Where(own => !WindowsMetadata.Includes(own.Name))] };
        return all;
    }

    // Returns the mode to set: a setuid or setgid bit must not pass to another owner.
    private static uint SetOwner(Descriptor file, EntryMetadata wanted, ref SyncProblem? lost)
    {
        byte empty = 0;
        if (!Check(LibC.fchownat(file.Number, &empty, wanted.Uid, wanted.Gid, LibC.AtEmptyPath), "the owner", ref lost))
            _ = LibC.fchownat(file.Number, &empty, AccessOverride.Unchanged, wanted.Gid, LibC.AtEmptyPath);
        if ((wanted.Mode & (SetUid | SetGid)) == 0)
            return wanted.Mode;
        var stat = DiskStat.Of(file);
        return wanted.Mode & ~(stat.Uid == wanted.Uid ? 0 : SetUid) & ~(stat.Gid == wanted.Gid ? 0 : SetGid);
    }

    // The wanted group's members are now others, and others are in the group. An owner's private group has no members.
    private static uint ForActualGroup(Descriptor file, uint mode, EntryMetadata wanted)
    {
        if (wanted.Gid == wanted.Uid || DiskStat.Of(file).Gid == wanted.Gid)
            return mode;
        var shared = (uint)PosixAcl.Of(wanted).Group & mode & 7;
        return (mode & ~0b111_111u) | (mode & (shared << 3)) | shared;
    }

    // With an ACL, the group bits are its mask, and entries can deny what the mode allows.
    private static uint WithoutAcl(uint mode, EntryMetadata wanted) =>
        (mode & ~PosixAcl.PermissionBits) | PosixAcl.Of(wanted).ModeWithoutAcl;

    // Returns false if the access ACL was lost.
    private static bool SetAttributes(
        Descriptor file,
        EntryMetadata wanted,
        EntryMetadata current,
        ref SyncProblem? lost
    )
    {
        var keepsAcl = true;
        fixed (byte* path = LinuxPath.Of(Location.ProcPath(file)).Terminated)
        {
            foreach (var old in current.Attributes.Where(old => wanted.Find(old.Name) is null))
            {
                fixed (byte* name = LinuxPath.Of(old.Name).Terminated)
                    Check(LibC.removexattr(path, name), Describe(old), ref lost);
            }

            // An ACL can take away the write permission that the others need.
            foreach (var attribute in wanted.Attributes.Where(MetadataReader.IsSynced).OrderBy(MetadataReader.IsAcl))
            {
                var what = Describe(attribute);
                fixed (
                    byte* name = LinuxPath.Of(attribute.Name).Terminated,
                        value = attribute.Value
                )
                {
                    var result = LibC.setxattr(path, name, value, (nuint)attribute.Value.Length, 0);
                    if (result != 0 && attribute.Name == WindowsMetadata.Acl)
                        lost = SyncProblems.WindowsAclUnstored;
                    keepsAcl &=
                        Check(result, what, ref lost, isAttribute: true) || attribute.Name != PosixAcl.AccessName;
                }
            }
        }

        return keepsAcl;
    }

    private static string Describe(ExtendedAttribute attribute) =>
        MetadataReader.IsAcl(attribute) ? "the ACL" : "an extended attribute";

    private static bool Check(int result, string what, ref SyncProblem? lost, bool isAttribute = false)
    {
        if (result == 0)
            return true;

        // ext4 also says ENOSPC when a file's attributes exceed one block.
        var error = Marshal.GetLastPInvokeError();
        if (
            error is Errno.InputOutput or Errno.QuotaExceeded or Errno.ReadOnlyFileSystem
            || (error == Errno.NoSpace && !isAttribute)
        )
            throw new LinuxError(error, $"set {what}");
        lost ??= SyncProblems.MetadataLost($"{what} ({Marshal.GetPInvokeErrorMessage(error)})");
        return false;
    }
}
