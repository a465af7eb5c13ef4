using System.Globalization;
using System.Text;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>Looks at a root and its ancestors without writing anything.</summary>
internal static class RootDescriber
{
    public static EndpointDescription Describe(EndpointOptions options)
    {
        if (options.NoSymlinksInRoot)
            TreeRoot.TryOpen(options)?.Dispose();
        var (root, nearest) = Resolve(options.Root);
        try
        {
            using var directory = Open(nearest);
            var isDirectory = DiskStat.Of(directory).Kind == EntryKind.Directory;
            var exists = root == nearest;
            var self = new Location(directory, "."u8);
            var canRead = exists && isDirectory && self.Allows(Location.Read | Location.Search);
            var mount = MountTable
                .Read()
                .Reverse()
                .Where(mount => PathParts.IsIn(nearest, mount.Target))
                .MaxBy(mount => mount.Target.Length);
            var (boot, user) = (ReadId("/proc/sys/kernel/random/boot_id"), LibC.geteuid());
            var histories = canRead && options.ListsHistories ? SyncHistories.List(directory) : [];
            var volume = VolumeStat.Of(directory);
            return new()
            {
                HostName = Environment.MachineName,
                MachineId = BlobId.Of(Encoding.UTF8.GetBytes("holdfast sync " + ReadId("/etc/machine-id"))).ToString()[
                    ..32
                ],
                Root = ByteText.ToPrintable(root),
                MountPoint = ByteText.ToPrintable(mount?.Target ?? "/"),
                Lineage = [.. PathParts.SelfAndAncestors(nearest).Select(path => Identify(boot, path))],
                Account = Account.NameOfUser(user) ?? user.ToString(CultureInfo.InvariantCulture),
                Exists = exists,
                IsFile = exists && DiskStat.Of(directory).Kind == EntryKind.File,
                Histories = histories.ConvertAll(history => history.SyncId),
                HistoryReplicas = histories.ConvertAll(history => history.Replica),
                DiskId = volume.IsLocalDisk ? IdentifyDisk(mount?.Target ?? "/") : 0,
                RootMetadata = canRead ? MetadataReader.Read(self, self.Stat()) : null,
                CanRead = canRead,
                CanWrite =
                    (exists || PathParts.Parent(root) == nearest)
                    && isDirectory
                    && self.Allows(Location.Write | Location.Search),
                CanSetOwner = user == 0,
                FileSystem = mount?.FileSystem ?? "",
                FreeBytes = volume.FreeBytes,
            };
        }
        catch (LinuxError error)
        {
            throw SyncErrors.RootUnavailable(ByteText.ToPrintable(root), error.Message);
        }
    }

    /// <summary>
    /// Refuses a root inside another root of the same sync, which may be another machine's view of a share.
    /// </summary>
    public static void CheckAncestors(EndpointOptions options, string syncId)
    {
        var (root, nearest) = Resolve(options.Root);
        foreach (var ancestor in PathParts.SelfAndAncestors(nearest).Where(path => path != root))
        {
            using var directory = Open(ancestor);
            if (StateDirectory.IsOpenIn(directory, syncId))
                throw SyncErrors.Overlap(ByteText.ToPrintable(ancestor), ByteText.ToPrintable(root));
        }
    }

    // The root without symlinks, and the part of it that exists.
    private static (string Root, string Nearest) Resolve(string root)
    {
        var absolute = BytePaths.Absolute(root);
        foreach (var path in PathParts.SelfAndAncestors(absolute))
        {
            if (BytePaths.Resolve(path) is { } resolved)
                return (PathParts.Clean($"{resolved}/{absolute[path.Length..]}"), resolved);
        }

        return (absolute, "/");
    }

    private static Descriptor Open(string path) =>
        Descriptor.OpenAt(LibC.AtCurrentDirectory, LinuxPath.Of(path).Terminated, LibC.PathOnly, 0);

    private static long IdentifyDisk(string mountPoint)
    {
        using var top = Open(mountPoint);
        return DiskStat.Of(top).Fingerprint | 1;
    }

    private static string Identify(string boot, string path)
    {
        var stat = FileStat.Of(LinuxPath.Of(path));
        return string.Create(CultureInfo.InvariantCulture, $"{boot}:{stat.Device}:{stat.Inode}");
    }

    private static string ReadId(string path) =>
        File.Exists(path) && File.ReadAllText(path).Trim() is { Length: > 0 } id ? id : Environment.MachineName;
}
