using Holdfast.Agent.Resources.Disks;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>Prepares the revocation of the FUSE mounts that a recovery is about to make.</summary>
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

    /// <summary>The path as the mount table will list it. Unlike with realpath(3), it need not exist yet.</summary>
    private static string Resolve(string path, int linksLeft)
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
