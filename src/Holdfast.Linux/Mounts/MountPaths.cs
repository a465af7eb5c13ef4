namespace Holdfast.Linux.Mounts;

/// <summary>Translates paths between mount namespaces. Pure.</summary>
public static class MountPaths
{
    /// <summary>Returns the path of the same file in another mount table; null if it is not visible there.</summary>
    /// <param name="path">An absolute path without symlinks.</param>
    public static string? Translate(
        string path,
        IReadOnlyList<MountedFileSystem> source,
        IReadOnlyList<MountedFileSystem> target
    )
    {
        if (Holder(path, source) is not { } holder)
            return null;
        var onDevice = Rebase(path, holder.Target, holder.Root)!;
        return (
            from mount in target
            where mount.DeviceNumber == holder.DeviceNumber
            let candidate = Rebase(onDevice, mount.Root, mount.Target)
            where candidate is not null && Holder(candidate, target) == mount
            orderby candidate != path, mount.Root.Length // A runtime's bind mounts end with the container.
            select candidate
        ).FirstOrDefault();
    }

    private static MountedFileSystem? Holder(string path, IReadOnlyList<MountedFileSystem> mounts) =>
        mounts
            .Reverse()
            .Where(mount => Rebase(path, mount.Target, "/") is not null)
            .MaxBy(mount => mount.Target.Length);

    private static string? Rebase(string path, string oldBase, string newBase)
    {
        if (path == oldBase)
            return newBase;
        var prefix = oldBase.TrimEnd('/') + "/";
        return path.StartsWith(prefix, StringComparison.Ordinal) ? Path.Join(newBase, path[prefix.Length..]) : null;
    }
}
