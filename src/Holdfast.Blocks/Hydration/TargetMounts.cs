using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Hydration;

internal static class TargetMounts
{
    public static bool IsMounted(string target) => MountTable.At(target)?.FileSystem == FuseMount.FileSystemType;

    /// <summary>Detaches the mount of a killed server, and returns the path without symbolic links.</summary>
    /// <exception cref="HoldfastException"><c>recovery.running</c>.</exception>
    public static string Uncover(string target)
    {
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(target));
        FuseMount.ClearDeadAsync(path).GetAwaiter().GetResult();
        return !IsMounted(path)
            ? Resolve(path)
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.running",
                $"A running recovery is mounted on {path}.",
                "'holdfast recovery list' shows its progress."
            );
    }

    private static string Resolve(string path) =>
        BytePaths.Resolve(path) ?? Path.Join(Resolve(Path.GetDirectoryName(path)!), Path.GetFileName(path));
}
