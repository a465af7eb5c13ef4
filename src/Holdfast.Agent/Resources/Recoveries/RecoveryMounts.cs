using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.Recoveries;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>Prepares the mount points of a recovery, and the revocation of its FUSE mounts.</summary>
internal static class RecoveryMounts
{
    private const int MostLinks = 40; // The kernel's limit.

    /// <exception cref="HoldfastException">
    /// <c>resource.already-mounted</c>: the revocation would detach a mount that is not the resource's.
    /// </exception>
    public static string[] RevocationsFor(IEnumerable<string> directories, IReadOnlyList<MountedFileSystem> mounts)
    {
        List<string> resolved = [.. directories.Select(directory => Resolve(directory, MostLinks))];
        var foreign = mounts.FirstOrDefault(mount =>
            Revocations.IsFuseMount(mount.FileSystem, mount.Device, mount.IsReadOnly)
            && resolved.Exists(directory => RoleDisks.IsWithin(mount.Target, directory))
        );
        return foreign is null
            ? [.. resolved.Select(Revocations.FuseMounts)]
            : throw ResourceFailure.Of(
                "already-mounted",
                $"{foreign.Target} is already mounted; stop the recovery that serves it, or unmount it."
            );
    }

    /// <summary>Returns the directories that are FUSE mounts, without symbolic links.</summary>
    public static List<string> FindMounted(IEnumerable<string> directories) =>
        [
            .. MountTable
                .Read()
                .Where(mount => mount.FileSystem.StartsWith("fuse.", StringComparison.Ordinal))
                .Select(mount => mount.Target)
                .Intersect(directories.Select(directory => Resolve(directory, MostLinks))),
        ];

    /// <summary>
    /// A command prefix that creates a mount point. The default parent is for root only, because a file system inside
    /// an image has its own permissions.
    /// </summary>
    public static string[] CreateCommand(string target, string defaultParent = RecoveryResources.DefaultMountParent)
    {
        var restrict = Path.GetDirectoryName(target) == defaultParent ? "install -d -m 700 \"${0%/*}\" && " : "";
        return ["sh", "-c", $"{restrict}mkdir -p \"$0\" && exec \"$@\"", target];
    }

    /// <summary>Removes an empty mount point in the default parent. Any other may be the administrator's.</summary>
    public static void RemoveIfDefault(string target, string defaultParent = RecoveryResources.DefaultMountParent)
    {
        try
        {
            if (Path.GetDirectoryName(target.TrimEnd('/')) == defaultParent)
                Directory.Delete(target);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is missing, mounted or not empty.
        }
    }

    /// <summary>The path as the mount table will list it. Unlike with realpath(3), it need not exist yet.</summary>
    public static string Resolve(string path, int linksLeft = MostLinks)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        parent = Resolve(parent, linksLeft);
        var joined = Path.Join(parent, Path.GetFileName(path));
        if (new FileInfo(joined).LinkTarget is not { } target)
            return joined;
        return linksLeft > 0
            ? Resolve(Path.TrimEndingDirectorySeparator(Path.GetFullPath(target, parent)), linksLeft - 1)
            : throw ResourceFailure.Of("start-failed", $"{joined} is a loop of symbolic links.");
    }
}
