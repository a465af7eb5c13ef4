using System.Runtime.InteropServices;

namespace Holdfast.Testing;

internal static partial class NativeMethods
{
    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int process, ProcessSignal signal);

    [LibraryImport("libc", EntryPoint = "mount", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Mount(string? source, string target, string? type, nuint flags, nint data);

    [LibraryImport("libc", EntryPoint = "umount2", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Unmount(string target, int flags);

    /// <summary>Resolves symbolic links. Returns a path that does not exist as it is.</summary>
    public static string RealPath(string path) => RealPath(path, 0) ?? path;

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial string? RealPath(string path, nint buffer);
}
