using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>Opens the directory that a configured path names.</summary>
internal static class RootPath
{
    private const int MaxSymlinks = 40;

    /// <summary>Returns null if it is missing.</summary>
    public static Descriptor? TryOpen(string path, EndpointOptions options, int flags = 0)
    {
        flags |= LibC.Directory;
        if (options.NoSymlinksInRoot)
        {
            // With the final dot, a symlink as the last component is reported like any other.
            using var top = Open("/", LibC.PathOnly);
            return Descriptor.TryOpenBeneath(top, LinuxPath.Of($".{path}/."), flags);
        }

        try
        {
            return Environment.IsPrivilegedProcess ? OpenAsRoot(path, flags) : Open(path, flags);
        }
        catch (LinuxError error) when (error.Number == Errno.NoSuchFile)
        {
            return null;
        }
    }

    private static Descriptor Open(string path, int flags) =>
        Descriptor.OpenAt(LibC.AtCurrentDirectory, LinuxPath.Of(path).Terminated, flags, 0);

    // Follows only root's symlinks. Otherwise the owner of /home/ann could turn the root /home/ann/share into /etc.
    private static Descriptor OpenAsRoot(string path, int flags)
    {
        var names = new Stack<string>();
        Push(names, path);
        var current = Open("/", LibC.PathOnly);
        try
        {
            for (var links = 0; names.TryPop(out var name); )
            {
                var terminated = LinuxPath.Of(name).Terminated;
                var location = new Location(current, terminated[..^1]);
                if (name != "/" && ReadTrustedLink(location) is { } target)
                {
                    if (++links > MaxSymlinks)
                        throw new LinuxError(LinuxError.TooManyLinks, "open");
                    Push(names, target);
                    continue;
                }

                // Only the kernel can follow a link such as /proc/PID/root.
                var follow = VolumeStat.Of(current).IsProc ? 0 : LibC.NoFollow;
                using var parent = current;
                current = Descriptor.OpenAt(parent.Number, terminated, LibC.PathOnly | LibC.Directory | follow, 0);
            }

            return new Location(current, "."u8).Open(flags);
        }
        finally
        {
            current.Dispose();
        }
    }

    private static void Push(Stack<string> names, string path)
    {
        foreach (var name in Enumerable.Reverse(path.Split('/', StringSplitOptions.RemoveEmptyEntries)))
            names.Push(name);
        if (path.StartsWith('/'))
            names.Push("/");
    }

    private static string? ReadTrustedLink(Location location)
    {
        using var link = location.Open(LibC.PathOnly);
        var stat = DiskStat.Of(link);
        if (stat.Kind != Model.EntryKind.Symlink || VolumeStat.Of(link).IsProc)
            return null;
        if (stat.Uid == 0)
            return ByteText.Decode(new Location(link, ""u8).ReadLink());
        var name = ByteText.ToPrintable(ByteText.Decode(location.Name));
        throw new LinuxError(
            Errno.AccessDenied,
            "open",
            $"'{name}' is a symlink of another account; use the real path"
        );
    }
}
