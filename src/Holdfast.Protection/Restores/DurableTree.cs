using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Flushes a restored directory to its disk.</summary>
internal static class DurableTree
{
    /// <exception cref="IOException">Something could not be written.</exception>
    public static void Sync(string directory)
    {
        var path = LinuxPath.Of(BytePaths.Resolve(directory) ?? directory);
        using var open = Descriptor.OpenToRead(path, directory: true);
        if (VolumeStat.Of(open).IsFuse)
            SyncEach(path);
        else if (LibC.syncfs(open.Number) != 0)
            throw LinuxError.Last("sync");
    }

    private static void SyncEach(LinuxPath path)
    {
        var type = FileStat.Of(path).Type;
        if (type is not (NodeType.File or NodeType.Directory))
            return;
        using var open = Descriptor.OpenToRead(path, type == NodeType.Directory);
        foreach (var name in type == NodeType.Directory ? DirectoryListing.Read(open) : [])
            SyncEach(path.Child(name));
        open.Sync();
    }
}
