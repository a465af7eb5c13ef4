using System.Runtime.InteropServices;

namespace Holdfast.Protection.Databases;

/// <summary>Resolves every symlink in a path.</summary>
internal static partial class RealPath
{
    private const int PathMax = 4096;

    /// <summary>The resolved path; the absolute path as given if it does not exist.</summary>
    public static string Of(string path) => TryOf(path) ?? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>The resolved path, or null if it does not exist.</summary>
    public static unsafe string? TryOf(string path)
    {
        var resolved = stackalloc byte[PathMax];
        return Marshal.PtrToStringUTF8(realpath(path, resolved));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial nint realpath(string path, byte* resolved);
}
