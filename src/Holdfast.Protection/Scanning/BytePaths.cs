using System.Globalization;
using Holdfast.Linux.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Scanning;

/// <summary>File operations on <see cref="ByteText"/> paths. System.IO replaces bytes that are not UTF-8.</summary>
public static class BytePaths
{
    private const uint OwnerReadWrite = 0b110_000_000;
    private const uint AllPermissions = 0b111_111_111;

    /// <summary>Returns the clean absolute path, without resolving symlinks.</summary>
    public static string Absolute(string path)
    {
        if (path.StartsWith('/'))
            return PathParts.Clean(path);

        var current = Directory.GetCurrentDirectory();
        return PathParts.Clean($"{(current.Contains('\uFFFD') ? Resolve(".") ?? current : current)}/{path}");
    }

    /// <summary>Returns the absolute path with every symlink resolved, or null if it cannot be reached.</summary>
    public static string? Resolve(string path)
    {
        try
        {
            using var file = Open(path, LibC.PathOnly);
            return SymbolicLink.Read(LinuxPath.Of(AliasOf(file)));
        }
        catch (LinuxError)
        {
            return null;
        }
    }

    /// <summary>Whether the path is a directory or a symlink to one.</summary>
    public static bool IsDirectory(string path) => TypeOf(path, follow: true) == NodeType.Directory;

    /// <summary>Whether a path leads to a file or a directory that is not empty, or to a disk.</summary>
    public static bool HasContent(string path)
    {
        try
        {
            var stat = FileStat.Of(LinuxPath.Of(path), follow: true);
            return stat.Type == NodeType.Directory
                ? DirectoryListing.Read(LinuxPath.Of($"{path}/.")).Count > 0
                : stat.Size > 0 || stat.Type == NodeType.BlockDevice;
        }
        catch (LinuxError)
        {
            return false;
        }
    }

    /// <summary>Reads a whole file.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static byte[] ReadAllBytes(string path)
    {
        if (!ByteText.HasEscapes(path))
            return File.ReadAllBytes(path);

        using var file = Open(path, LibC.PathOnly);
        return File.ReadAllBytes(AliasOf(file));
    }

    /// <summary>Opens a file for writing. A new file with a non-UTF-8 name is private to its owner.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static FileStream Create(string path, FileStreamOptions options)
    {
        if (!ByteText.HasEscapes(path))
            return new(path, options);

        using var file = Open(path, LibC.WriteOnly | LibC.Create);
        return new(AliasOf(file), options);
    }

    /// <summary>Creates a directory and any missing parents.</summary>
    internal static unsafe void CreateDirectory(string path)
    {
        if (!ByteText.HasEscapes(path))
        {
            Directory.CreateDirectory(path);
            return;
        }

        if (Path.GetDirectoryName(path) is { Length: > 0 } parent)
            CreateDirectory(parent);
        fixed (byte* bytes = LinuxPath.Of(path).Terminated)
        {
            if (!IsDirectory(path) && LibC.mkdirat(LibC.AtCurrentDirectory, bytes, AllPermissions) != 0)
                throw LinuxError.Last("mkdir");
        }
    }

    /// <summary>Returns the type of a file, or null if it cannot be reached.</summary>
    internal static NodeType? TypeOf(string path, bool follow = false)
    {
        try
        {
            return FileStat.Of(LinuxPath.Of(path), follow).Type;
        }
        catch (LinuxError)
        {
            return null;
        }
    }

    private static Descriptor Open(string path, int flags) =>
        Descriptor.OpenAt(LibC.AtCurrentDirectory, LinuxPath.Of(path).Terminated, flags, OwnerReadWrite);

    private static string AliasOf(Descriptor file) =>
        string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{file.Number}");
}
