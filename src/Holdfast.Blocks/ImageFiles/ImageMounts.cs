using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>The kernel's mounts of an image's file systems. Only <see cref="ImageHelper"/> may hold them.</summary>
internal sealed class ImageMounts : IDisposable
{
    private const string ParentSource = "holdfast-partitions";

    private readonly SortedDictionary<string, (DetachedMount Mount, Descriptor Root)> _mounts = new(
        StringComparer.Ordinal
    );
    private readonly List<LoopDevice> _loops = [];
    private MountedFileSystem? _attached;

    public string ImagePath { get; set; } = "";

    public int SectorSize { get; set; }

    /// <summary>Gets the mounted partitions; none if the file system is on the whole image.</summary>
    public IReadOnlyList<string> Partitions => [.. _mounts.Keys.Where(name => name.Length > 0)];

    /// <summary>Returns the topmost mount on a resolved path, without touching it.</summary>
    public static MountedFileSystem? At(string path) => MountTable.Read().LastOrDefault(one => one.Target == path);

    /// <summary>Removes the mounts that are left when both a mounting process and its helper were killed.</summary>
    public static bool ClearDead(string path)
    {
        if (!Environment.IsPrivilegedProcess || At(path) is not { } top)
            return false;
        var isDead = top is { FileSystem: "tmpfs", Device: ParentSource }
            ? MountTable.Read().Where(one => one.Target.StartsWith(path + "/", StringComparison.Ordinal)).All(IsDead)
            : IsDead(top);
        return isDead && DetachedMount.TryDetach(top);

        static bool IsDead(MountedFileSystem mount) => LoopDevice.IsOrphaned(mount, ScratchImage.FileName);
    }

    public void Mount(ImageVolume volume)
    {
        var loop = LoopDevice.Attach(ImagePath, volume.Offset, volume.Length, SectorSize);
        _loops.Add(loop);

        // A superblock can ask for a panic on errors. The original of an XFS may be mounted on this host.
        string[] options = [$"source={loop.Path}", volume.Content == ImageVolume.Xfs ? "nouuid" : "errors=continue"];
        var mount = DetachedMount.Create(volume.Content, options, readOnly: true);
        if (volume.Content == ImageVolume.Xfs)
        {
            // The log is now replayed. Without norecovery, unmounting writes to it, and that would never finish if
            // the killed FUSE server is the last process of its mount namespace.
            mount.Dispose();
            mount = DetachedMount.Create(volume.Content, [.. options, "norecovery"], readOnly: true);
        }

        var root = LinuxPath.Of(mount.Path).Terminated;
        _mounts[volume.Name] = (mount, Descriptor.OpenAt(LibC.AtCurrentDirectory, root, LibC.PathOnly, 0));
    }

    /// <summary>Opens a path of the image. It follows no symbolic link and never leaves the image.</summary>
    public Descriptor Open(string path, int flags)
    {
        var parts = _mounts.ContainsKey("") ? ["", path.TrimStart('/')] : path.TrimStart('/').Split('/', 2);
        var relative = parts is [_, { Length: > 0 } rest] ? rest : ".";
        return Descriptor.OpenBeneath(_mounts[parts[0]].Root, LinuxPath.Of(relative), flags | LibC.NonBlocking);
    }

    public void Attach(string directory, string parentMode)
    {
        if (_mounts.TryGetValue("", out var whole))
        {
            whole.Mount.Attach(directory);
            _attached = At(directory);
        }
        else
        {
            using var parent = DetachedMount.Create(
                "tmpfs",
                [$"source={ParentSource}", $"mode={parentMode}"],
                readOnly: false
            );
            foreach (var name in _mounts.Keys)
                Directory.CreateDirectory(Path.Join(parent.Path, name));
            parent.Attach(directory);
            try
            {
                DetachedMount.MakeReadOnly(directory);
                foreach (var (name, (mount, _)) in _mounts)
                    mount.Attach(Path.Join(directory, name));
            }
            finally
            {
                _attached = At(directory);
            }
        }

        CloseMounts(); // Open descriptors would keep umount from working.
    }

    public void Dispose()
    {
        if (_attached is not null)
            DetachedMount.TryDetach(_attached);
        CloseMounts();
        foreach (var loop in _loops)
            loop.Dispose();
    }

    private void CloseMounts()
    {
        foreach (var (mount, root) in _mounts.Values)
        {
            root.Dispose();
            mount.Dispose();
        }

        _mounts.Clear();
    }
}
