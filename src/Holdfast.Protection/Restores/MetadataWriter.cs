using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Gives restored things their owner, mode, attributes and times: in this order, since each may undo an earlier one's.</summary>
internal static unsafe class MetadataWriter
{
    private const uint OwnerWrite = 0b010_000_000;

    private static readonly bool IsRoot = LibC.geteuid() == 0;

    // After chown: only root can give a file away. A user namespace answers EINVAL for an account that it lacks.
    private static bool NeedsRoot() =>
        !IsRoot && Marshal.GetLastPInvokeError() is Errno.NotPermitted or Errno.InvalidArgument;

    // Such as /home, when a user restores to the original location. Only its times may differ, and they need its owner.
    private static bool IsForeignDirectoryInPlace(Descriptor thing, Node node) =>
        !IsRoot
        && node.Type == NodeType.Directory
        && FileStat.Of(thing) is var stat
        && stat.Uid != LibC.geteuid()
        && (stat.Uid, stat.Gid) == (node.Uid, node.Gid)
        && HasMode(stat, node);

    private static bool HasMode(FileStat stat, Node node) => (stat.Mode & 0xFFFu) == ModeFor(stat, node);

    // With another owner or group, a set-ID program would run with the rights of the account that restored it.
    private static uint ModeFor(FileStat stat, Node node)
    {
        var lost = (stat.Uid == node.Uid ? 0 : UnixFileMode.SetUser)
            | (stat.Gid == node.Gid ? 0 : UnixFileMode.SetGroup);
        return NodeMode.ToLinux(node.Mode) & ~(node.Type == NodeType.Directory ? 0 : (uint)lost);
    }

    // A label is given by where a file is.
    private static bool IsOfTarget(ExtendedAttribute attribute) =>
        attribute.Name.StartsWith("security.selinux", StringComparison.Ordinal) || attribute.Name == UnfinishedRestore.FinishedAttribute;

    /// <summary>Whether a file has all of it already; what only root can change counts for root alone.</summary>
    public static bool IsThere(Descriptor file, Node node)
    {
        var stat = FileStat.Of(file);
        return (!IsRoot || (stat.Uid, stat.Gid) == (node.Uid, node.Gid)) && HasMode(stat, node)
            && stat.Modified == (node.ModifiedAt.Seconds, node.ModifiedAt.Nanoseconds) && HasAttributes(file, node);
    }

    private static bool HasAttributes(Descriptor file, Node node)
    {
        return SetOf(ExtendedAttributes.Of(file)).SetEquals(SetOf(node.ExtendedAttributes));

        static HashSet<(string, string)> SetOf(IEnumerable<ExtendedAttribute> attributes) =>
            [.. attributes.Where(one => !IsOfTarget(one)).Select(one => (one.Name, Convert.ToHexString(one.Value)))];
    }

    /// <summary>Sets everything but a symbolic link's times.</summary>
    /// <param name="thing">It, opened in any way.</param>
    /// <param name="isPathOnly">Whether it was opened with <see cref="LibC.PathOnly"/>: then it is reached by its name in <c>/proc</c>.</param>
    /// <param name="node">What it shall have.</param>
    /// <param name="existed">Whether it may have attributes that it shall not have.</param>
    /// <param name="getsAccessList">Whether it may have got an access control list from its directory when it was made. It must not be there when the mode is set: that would let in whom it names.</param>
    /// <returns>What went wrong, or null.</returns>
    public static string? Apply(Descriptor thing, bool isPathOnly, Node node, bool existed, bool getsAccessList)
    {
        string? wrong = null;
        byte empty = 0;
        if (existed && IsForeignDirectoryInPlace(thing, node))
            return HasAttributes(thing, node) ? null : "Its ACL or attributes differ. Restore it as its owner or root.";
        if (getsAccessList && node.Type != NodeType.SymbolicLink) RemoveAccessList();
        var hasOwner = LibC.fchownat(thing.Number, &empty, node.Uid, node.Gid, LibC.AtEmptyPath) == 0;
        if (!hasOwner && !NeedsRoot()) Note("chown");
        if (node is { Type: NodeType.SymbolicLink, ExtendedAttributes.Count: 0 }) return wrong;

        var mode = hasOwner ? NodeMode.ToLinux(node.Mode) : ModeFor(FileStat.Of(thing), node);
        if (!isPathOnly)
        {
            // Without root, user attributes need the permission to write.
            var meanwhile = IsRoot || (!existed && node.ExtendedAttributes.Count == 0) ? mode : mode | OwnerWrite;
            if (LibC.fchmod(thing.Number, meanwhile) != 0) Note("chmod");
            SetAttributes(thing.Number, null);
            if (meanwhile != mode && LibC.fchmod(thing.Number, mode) != 0) Note("chmod");
            SetTimes(thing.Number, null);
            return wrong;
        }

        fixed (byte* path = LinuxPath.Of(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{thing.Number}")).Terminated)
        {
            // This name leads to a symlink itself, and never to its target.
            var isLink = node.Type == NodeType.SymbolicLink;
            if (!isLink && thing.SetMode(mode) != 0) Note("chmod");
            SetAttributes(-1, path);
            if (!isLink) SetTimes(-1, path);
        }

        return wrong;

        void RemoveAccessList()
        {
            fixed (byte* path = LinuxPath.Of(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{thing.Number}")).Terminated, name = "system.posix_acl_access\0"u8)
            {
                if (LibC.removexattr(path, name) != 0 && Marshal.GetLastPInvokeError() is not (LinuxError.NoData or LinuxError.NotSupported)) Note("removexattr");
            }
        }

        void SetAttributes(int fd, byte* path)
        {
            if (existed && path == null) RemoveOthers(fd);
            if (node.ExtendedAttributes.Count == 0) return;
            // An ACL can take away the permission to write, which the others need.
            foreach (var attribute in node.ExtendedAttributes.OrderBy(one => one.Name == "system.posix_acl_access"))
            {
                if (attribute.Name == UnfinishedRestore.FinishedAttribute) continue;
                fixed (byte* name = LinuxPath.Of(attribute.Name).Terminated, value = attribute.Value)
                {
                    var size = (nuint)attribute.Value.Length;
                    if ((path == null ? LibC.fsetxattr(fd, name, value, size, 0) : LibC.setxattr(path, name, value, size, 0)) != 0) Note("setxattr " + attribute.Name);
                }
            }
        }

        void RemoveOthers(int fd)
        {
            IReadOnlyList<ExtendedAttribute> found;
            try
            {
                found = ExtendedAttributes.Of(thing);
            }
            catch (LinuxError)
            {
                return; // What cannot be listed was not listed by the backup either.
            }

            foreach (var other in found)
            {
                if (node.ExtendedAttributes.Any(attribute => attribute.Name == other.Name) || IsOfTarget(other)) continue;
                fixed (byte* name = LinuxPath.Of(other.Name).Terminated)
                {
                    if (LibC.fremovexattr(fd, name) != 0) Note("removexattr " + other.Name);
                }
            }
        }

        void SetTimes(int fd, byte* path)
        {
            var times = stackalloc long[4] { node.AccessedAt.Seconds, node.AccessedAt.Nanoseconds, node.ModifiedAt.Seconds, node.ModifiedAt.Nanoseconds };
            if ((path == null ? LibC.futimens(fd, times) : LibC.utimensat(LibC.AtCurrentDirectory, path, times, 0)) != 0) Note("utimensat");
        }

        void Note(string operation) => wrong ??= LinuxError.Last(operation).Message;
    }
}
