using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>The directory that is restored into. Everything below it is reached from its descriptor and through no symbolic link, so that a hostile
/// snapshot, or somebody who swaps directories meanwhile, gets nothing written elsewhere.</summary>
internal sealed unsafe class TargetRoot : IDisposable
{
    private const int MaxLinkBytes = 4096; // PATH_MAX

    private readonly Descriptor _root;

    // From the beginning on: an open file hears of every error since it was opened.
    private readonly Dictionary<ulong, Descriptor> _fileSystems;

    private readonly List<LinuxPath> _fuseDirectories = [];

    private TargetRoot(Descriptor root) =>
        (_root, _fileSystems, HasFuse) =
            (root, new() { [FileStat.Of(root).Device] = root }, VolumeStat.Of(root).IsFuse);

    /// <summary>
    /// Gets whether it includes a FUSE file system, where each file and directory needs its own sync.
    /// </summary>
    public bool HasFuse { get; private set; }

    /// <summary>Opens it. Its own path may lead through symbolic links: the person who asks chose it.</summary>
    /// <exception cref="HoldfastException"><c>restore.target</c>.</exception>
    public static TargetRoot Open(string path)
    {
        try
        {
            return new(Descriptor.OpenAt(LibC.AtCurrentDirectory, LinuxPath.Of(path).Terminated, LibC.ReadOnly | LibC.Directory, 0));
        }
        catch (LinuxError error)
        {
            throw new HoldfastException(ErrorKind.Invalid, "restore.target", $"Cannot restore to '{path}': {error.Message}.", "Name a directory with --target.", error);
        }
    }

    public void Dispose()
    {
        foreach (var held in _fileSystems.Values) held.Dispose();
    }

    /// <summary>Takes note of a directory that was there already: another file system may be mounted on it, which <see cref="Sync"/> is then to wait for too.</summary>
    public void Hold(LinuxPath directory)
    {
        try
        {
            var open = Open(directory, LibC.ReadOnly | LibC.Directory);
            if (!_fileSystems.TryAdd(FileStat.Of(open).Device, open)) open.Dispose();
            else HasFuse |= VolumeStat.Of(open).IsFuse;
            if (HasFuse) _fuseDirectories.Add(directory);
        }
        catch (LinuxError refused) when (refused.Number == LinuxError.AccessDenied)
        {
            // Who may not list it can write in it all the same.
        }
    }

    /// <summary>Returns when everything is on the disk. What was written is in memory first: of a disk that fails, of a thin one that is full and of a file server's quota only this hears.</summary>
    /// <returns>What went wrong, or null.</returns>
    public string? Sync()
    {
        string? wrong = null;
        foreach (var held in _fileSystems.Values)
        {
            if (LibC.syncfs(held.Number) != 0) wrong ??= LinuxError.Last("sync").Message;
        }

        return wrong;
    }

    /// <summary>Syncs the directories that <see cref="Sync"/> does not reach.</summary>
    public void SyncFuseDirectories()
    {
        if (!HasFuse) return;
        foreach (var directory in _fuseDirectories)
        {
            using var open = Open(directory, LibC.ReadOnly | LibC.Directory);
            open.Sync();
        }

        _root.Sync();
    }

    /// <summary>Gives a file another name in its directory, in place of what has that name.</summary>
    public void Rename(LinuxPath directory, string name, string newName)
    {
        using var parent = Open(directory, LibC.PathOnly | LibC.Directory);
        fixed (byte* from = LinuxPath.Of(name).Terminated, to = LinuxPath.Of(newName).Terminated)
        {
            if (LibC.renameat2(parent.Number, from, parent.Number, to, 0) != 0) throw LinuxError.Last("rename");
        }
    }

    /// <summary>Whether it is the root of this machine, by whatever path it was named.</summary>
    public bool IsMachineRoot() => FileStat.Of(_root) is var here && FileStat.Of(LinuxPath.Of("/")) is var root && (here.Device, here.Inode) == (root.Device, root.Inode);

    /// <summary>Which mount a directory is on.</summary>
    public ulong MountOf(LinuxPath directory)
    {
        using var open = Open(directory, LibC.PathOnly | LibC.Directory);
        return FileStat.MountOf(open);
    }

    /// <summary>Opens something below it; an empty path is the root itself.</summary>
    public Descriptor Open(LinuxPath path, int flags, uint mode = 0) => Descriptor.OpenBeneath(_root, path.Text.Length == 0 ? LinuxPath.Of(".") : path, flags, mode);

    /// <summary>Whether what is made in a directory gets an access control list from it. Where that cannot be seen it may.</summary>
    public bool GivesAccessList(LinuxPath directory)
    {
        try
        {
            using var open = Open(directory, LibC.ReadOnly | LibC.Directory);
            fixed (byte* name = "system.posix_acl_default\0"u8) return LibC.fgetxattr(open.Number, name, null, 0) > 0;
        }
        catch (LinuxError refused) when (refused.Number == LinuxError.AccessDenied)
        {
            return true;
        }
    }

    /// <summary>What is there, or null.</summary>
    public FileStat? TryStat(LinuxPath path)
    {
        using var found = Descriptor.TryOpenBeneath(_root, path, LibC.PathOnly);
        return found is null ? null : FileStat.Of(found);
    }

    /// <summary>Makes a directory unless it is there. Something else in its place is removed first.</summary>
    /// <returns>Whether it was made: then nothing is in it.</returns>
    public bool EnsureDirectory(LinuxPath directory, string name)
    {
        var path = directory.Child(name);
        if (TryStat(path) is { } found)
        {
            if (found.Type == NodeType.Directory) return false;
            Remove(directory, name, LibC.ReadOnly);
        }

        At(directory, name, static (parent, entry, _) => LibC.mkdirat(parent, entry, 0x1C0), "mkdir");
        if (HasFuse) _fuseDirectories.Add(path);
        return true;
    }

    /// <summary>Removes a file, or what else is no directory.</summary>
    public void Remove(LinuxPath directory, string name, int flags = 0) =>
        At(directory, name, static (parent, entry, flag) => LibC.unlinkat(parent, entry, (int)flag), "remove", (ulong)flags);

    /// <summary>Removes something with all that is in it, and says how many things. What is mounted there is no part of it.</summary>
    /// <exception cref="LinuxError">Something cannot be removed, or another file system is in the way; what was removed by then is gone.</exception>
    public long RemoveAll(LinuxPath directory, string name) => RemoveAll(directory, name, MountOf(directory));

    private long RemoveAll(LinuxPath directory, string name, ulong mount)
    {
        var path = directory.Child(name);
        if (TryStat(path) is not { } stat) return 0;
        if (stat.Type != NodeType.Directory)
        {
            Remove(directory, name);
            return 1;
        }

        if (MountOf(path) != mount) throw new LinuxError(LinuxError.OtherMount, "remove", $"'{ByteText.ToPrintable(path.Text)}' is a mount point, so nothing in it was deleted");
        var removed = 1L;
        var granted = GrantOwner(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            foreach (var entry in List(path)) removed += RemoveAll(path, entry, mount);
            Remove(directory, name, LibC.AtRemoveDirectory);
            return removed;
        }
        catch (LinuxError)
        {
            RevokeOwner(path, granted);
            throw;
        }
    }

    /// <summary>Adds permissions to this account's own file or directory, unless it is root and needs none.</summary>
    /// <returns>The permissions that were missing.</returns>
    public uint GrantOwner(LinuxPath path, UnixFileMode permissions)
    {
        if (Environment.IsPrivilegedProcess) return 0;
        using var found = Open(path, LibC.PathOnly);
        var stat = FileStat.Of(found);
        var missing = (uint)permissions & ~(uint)stat.Mode;
        if (stat.Uid != LibC.geteuid() || stat.Type == NodeType.SymbolicLink || missing == 0) return 0;
        return found.SetMode((stat.Mode & 0xFFFu) | missing) == 0 ? missing : throw LinuxError.Last("chmod");
    }

    /// <summary>Undoes <see cref="GrantOwner"/> after a failure, if it can.</summary>
    public void RevokeOwner(LinuxPath path, uint granted)
    {
        if (granted == 0) return;
        try
        {
            using var found = Open(path, LibC.PathOnly);
            _ = found.SetMode(FileStat.Of(found).Mode & 0xFFFu & ~granted);
        }
        catch (LinuxError)
        {
            // The caller reports the first error for this path.
        }
    }

    /// <summary>The names in a directory.</summary>
    public List<string> List(LinuxPath directory)
    {
        using var open = Open(directory, LibC.ReadOnly | LibC.Directory);
        return DirectoryListing.Read(open);
    }

    /// <summary>Makes a device node or a fifo that only its owner may open yet.</summary>
    public void MakeNode(LinuxPath directory, string name, Node node)
    {
        var type = node.Type switch { NodeType.BlockDevice => 0x6000u, NodeType.CharacterDevice => 0x2000u, _ => 0x1000u };
        using var parent = Open(directory, LibC.PathOnly | LibC.Directory);
        fixed (byte* entry = LinuxPath.Of(name).Terminated)
        {
            if (LibC.mknodat(parent.Number, entry, type | 0x180, node.Device) != 0) throw LinuxError.Last("mknod");
        }
    }

    /// <summary>Makes a symbolic link; where it leads is nobody's matter here.</summary>
    public void MakeSymbolicLink(LinuxPath directory, string name, string target)
    {
        using var parent = Open(directory, LibC.PathOnly | LibC.Directory);
        fixed (byte* entry = LinuxPath.Of(name).Terminated, to = LinuxPath.Of(target).Terminated)
        {
            if (LibC.symlinkat(to, parent.Number, entry) != 0) throw LinuxError.Last("symlink");
        }
    }

    /// <summary>Where a symbolic link leads.</summary>
    public string LinkTargetOf(LinuxPath directory, string name)
    {
        using var parent = Open(directory, LibC.PathOnly | LibC.Directory);
        var buffer = stackalloc byte[MaxLinkBytes];
        fixed (byte* entry = LinuxPath.Of(name).Terminated)
        {
            var length = LibC.readlinkat(parent.Number, entry, buffer, MaxLinkBytes);
            return length < 0 ? throw LinuxError.Last("readlink") : ByteText.Decode(new(buffer, (int)length));
        }
    }

    /// <summary>Makes another name of a file.</summary>
    public void MakeHardLink(LinuxPath directory, string name, LinuxPath existingDirectory, string existingName)
    {
        using var from = Open(existingDirectory, LibC.PathOnly | LibC.Directory);
        using var to = Open(directory, LibC.PathOnly | LibC.Directory);
        fixed (byte* source = LinuxPath.Of(existingName).Terminated, entry = LinuxPath.Of(name).Terminated)
        {
            if (LibC.linkat(from.Number, source, to.Number, entry, 0) != 0) throw LinuxError.Last("link");
        }
    }

    /// <summary>Sets a symbolic link's own times.</summary>
    public void SetLinkTimes(LinuxPath directory, string name, Node node)
    {
        var times = stackalloc long[4] { node.AccessedAt.Seconds, node.AccessedAt.Nanoseconds, node.ModifiedAt.Seconds, node.ModifiedAt.Nanoseconds };
        using var parent = Open(directory, LibC.PathOnly | LibC.Directory);
        fixed (byte* entry = LinuxPath.Of(name).Terminated)
        {
            if (LibC.utimensat(parent.Number, entry, times, LibC.AtNoFollow) != 0) throw LinuxError.Last("utimensat");
        }
    }

    private delegate int Call(int parent, byte* entry, ulong argument);

    private void At(LinuxPath directory, string name, Call call, string what, ulong argument = 0)
    {
        using var parent = Open(directory, LibC.PathOnly | LibC.Directory);
        fixed (byte* entry = LinuxPath.Of(name).Terminated)
        {
            if (call(parent.Number, entry, argument) != 0 && Marshal.GetLastPInvokeError() != LinuxError.NoEntry) throw LinuxError.Last(what);
        }
    }
}
