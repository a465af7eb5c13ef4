namespace Holdfast.Testing;

/// <summary>A temporary directory. Disposal detaches what is mounted in it, and never deletes across a mount.</summary>
public sealed class TempDirectory(string prefix = "holdfast-") : IDisposable
{
    private const nuint RecursivelyPrivate = 0x4000 | 0x40000; // MS_REC | MS_PRIVATE
    private const int Detach = 2; // MNT_DETACH

    public string Path { get; } = Directory.CreateTempSubdirectory(prefix).FullName;

    public string this[string name] => System.IO.Path.Join(Path, name);

    public DirectoryInfo CreateSubdirectory(string name) => Directory.CreateDirectory(this[name]);

    public override string ToString() => Path;

    public void Dispose()
    {
        if (!Directory.Exists(Path))
            return;

        // The mount table has no symbolic links, and the temporary directory's path may.
        DetachMounts(NativeMethods.RealPath(Path));
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Locked or read-only directories, names that are not UTF-8, and paths longer than PATH_MAX.
            const string Remove = "chattr -Rf -i \"$0\"; chmod -R u+rwX \"$0\"; rm -rf --one-file-system \"$0\"";
            TestProcess.Run("sh", "-c", Remove, Path).Succeeded();
        }
    }

    private static void DetachMounts(string directory)
    {
        foreach (var mount in MountPoints.Under(directory, Environment.ProcessId))
        {
            // Otherwise the unmount of a recursive bind mount would propagate to its source.
            _ = NativeMethods.Mount(null, mount, null, RecursivelyPrivate, 0);

            // Without root, the setuid program can still detach this user's FUSE mounts.
            if (NativeMethods.Unmount(mount, Detach) != 0)
                TestProcess.Run("umount", "--lazy", "--no-canonicalize", mount);
        }

        if (MountPoints.Under(directory, Environment.ProcessId) is [var remaining, ..])
            throw new IOException($"{directory} was not deleted, because {remaining} cannot be unmounted.");
    }
}
