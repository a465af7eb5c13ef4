using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Volumes;

/// <summary>
/// What is mounted on a folder, held while it is read: while it is, it can only be unmounted by a call that lets go of what is in use, and <see cref="IsInPlace"/> tells of that. So nobody takes
/// an empty folder for what was on it a moment before.
/// </summary>
public sealed class HeldMount : IDisposable
{
    private readonly string _folder;
    private readonly SafeFileHandle _root;
    private readonly string _mount;

    private HeldMount(string folder, SafeFileHandle root, string mount) => (_folder, _root, _mount) = (folder, root, mount);

    /// <summary>Takes hold of a file system; null when it is not the one that is mounted on the folder.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="device">Major and minor number of the file system as the kernel's table of mounts has them, such as <c>8:1</c>.</param>
    public static HeldMount? TryTake(string folder, string device)
    {
        if (Open(folder) is not { } root) return null;
        if (MountOf(root) is { } mount && DeviceMounts.DeviceOf(mount) == device) return new(folder, root, mount);
        root.Dispose();
        return null;
    }

    /// <summary>Gets whether it is still what the folder's path leads to.</summary>
    public bool IsInPlace
    {
        get
        {
            using var now = Open(_folder);
            return now is not null && MountOf(now) == _mount;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _root.Dispose();

    private static SafeFileHandle? Open(string folder)
    {
        // Only the place: whoever may not list it holds it as well.
        var descriptor = LibC.open(folder, LibC.PathOnly | LibC.Directory | LibC.CloseOnExec, 0);
        return descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : null;
    }

    /// <summary>The number of the mount that an open file is on (proc(5), fdinfo).</summary>
    private static string? MountOf(SafeFileHandle file) =>
        File.ReadLines($"/proc/self/fdinfo/{file.DangerousGetHandle()}").FirstOrDefault(line => line.StartsWith("mnt_id:", StringComparison.Ordinal))?[7..].Trim();
}
