using Holdfast.Linux.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>The open root directory. Every path is resolved beneath it and never through a symlink.</summary>
internal sealed class TreeRoot : IDisposable
{
    private readonly LinuxPath _path;

    private TreeRoot(string path, Descriptor directory)
    {
        (Path, Directory, _path) = (path, directory, LinuxPath.Of(path));
        (Stat, IsNative) = (DiskStat.Of(directory), VolumeStat.Of(directory).IsNative);
    }

    public string Path { get; }

    /// <summary>Gets the path for messages.</summary>
    public string Name => ByteText.ToPrintable(Path);

    public Descriptor Directory { get; }

    public DiskStat Stat { get; }

    /// <inheritdoc cref="VolumeStat.IsNative"/>
    public bool IsNative { get; }

    /// <summary>Returns null if the root is missing and is not to be created.</summary>
    /// <param name="metadata">What a created root gets. An existing one stays as it is.</param>
    public static TreeRoot? TryOpen(EndpointOptions options, bool create = false, EntryMetadata? metadata = null)
    {
        var path = BytePaths.Absolute(options.Root);
        try
        {
            if (RootPath.TryOpen(path, options) is { } directory)
                return new(path, directory);
            return create ? Create(path, options, metadata) : null;
        }
        catch (LinuxError error)
        {
            var isLink = options.NoSymlinksInRoot && error.Number == LinuxError.TooManyLinks;
            throw Unavailable(path, isLink ? "its path contains a symlink" : error.Message);
        }
    }

    public static TreeRoot Open(EndpointOptions options, bool create = false, EntryMetadata? metadata = null) =>
        TryOpen(options, create, metadata) ?? throw Unavailable(options.Root, "it does not exist");

    /// <summary>Throws unless the path still leads to the directory that was opened.</summary>
    public void Verify()
    {
        try
        {
            var now = FileStat.Of(_path, follow: true);
            if ((now.Device, now.Inode) != (Stat.Device, Stat.Identity.Inode))
                throw Unavailable(Path, "it was unmounted or replaced");
        }
        catch (LinuxError error)
        {
            throw Unavailable(Path, error.IsVanished ? "it was unmounted or removed" : error.Message);
        }
    }

    /// <summary>Returns null if the path is missing, is no directory, or leads through a symlink.</summary>
    public Descriptor? TryOpenDirectory(SyncPath path, bool toRead = false) =>
        OwnDirectory.TryOpen(
            Directory,
            path.IsRoot ? "." : path.ToText(),
            LibC.Directory | (toRead ? 0 : LibC.PathOnly)
        );

    public Descriptor OpenDirectory(SyncPath path, bool toRead = false) =>
        TryOpenDirectory(path, toRead) ?? throw new LinuxError(Errno.NoSuchFile, "open");

    /// <summary>Opens a regular file for reading. Returns null if there is none.</summary>
    public Descriptor? TryOpenFile(SyncPath path)
    {
        using var parent = TryOpenDirectory(path.Parent);
        if (parent is null)
            return null;
        var location = new Location(parent, path.Name);
        return location.TryStat()?.Kind == EntryKind.File ? location.OpenToRead() : null;
    }

    /// <summary>Sets its owner, mode and access ACL, as far as the account and the file system allow.</summary>
    public void Restrict(EntryMetadata access)
    {
        var self = new Location(Directory, "."u8);
        var current = MetadataReader.Read(self, self.Stat());
        var wanted = current with
        {
            Mode = access.Mode | MetadataApplier.OwnerAccess,
            Uid = access.Uid,
            Gid = access.Gid,
        };
        wanted = wanted.With(PosixAcl.AccessName, access.Find(PosixAcl.AccessName));
        MetadataApplier.Apply(self, Stat.Identity.Inode, wanted, narrowsLostGroup: true);
    }

    /// <summary>A number that hard links share, and that files on other file systems in the tree do not.</summary>
    public long FileId(in DiskStat stat) =>
        (long)(stat.Identity.Inode ^ (stat.Device == Stat.Device ? 0 : stat.Device * 0x9E3779B97F4A7C15));

    public void Dispose() => Directory.Dispose();

    private static HoldfastException Unavailable(string path, string cause) =>
        SyncErrors.RootUnavailable(ByteText.ToPrintable(path), cause);

    private static TreeRoot Create(string path, EndpointOptions options, EntryMetadata? metadata)
    {
        using var parent = RootPath.TryOpen(PathParts.Parent(path), options, LibC.PathOnly)
            ?? throw Unavailable(path, "its parent directory does not exist");
        var location = new Location(parent, ByteText.Encode(System.IO.Path.GetFileName(path)));
        if (location.TryCreateDirectory(OwnDirectory.DirectoryMode) && metadata is not null)
        {
            // The account must be able to create .holdfast.
            var stat = location.Stat();
            var mode = WritableDirectory.IsReadOnly(metadata.Mode)
                ? WritableDirectory.Unlocked(metadata.Mode)
                : metadata.Mode;
            metadata = metadata with { Mode = mode, ModifiedNanoseconds = stat.Identity.Modified };
            if (MetadataApplier.Apply(location, stat.Identity.Inode, metadata) is { } lost)
                options.OnWarning?.Invoke(lost with { Message = $"{ByteText.ToPrintable(path)}: {lost.Message}" });
        }

        return new(path, location.OpenDirectory());
    }
}
