using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Mounts;

/// <summary>The mounts of this process's namespace, from <c>/proc/self/mountinfo</c> (proc(5)).</summary>
public static class MountTable
{
    /// <summary>Reads the table, in mount order.</summary>
    public static IReadOnlyList<MountedFileSystem> Read() => Parse(File.ReadAllText("/proc/self/mountinfo"));

    /// <summary>Returns the topmost mount on a directory, or null. Symbolic links are followed.</summary>
    public static MountedFileSystem? At(string target)
    {
        var path = RealPath(target);
        return Read().LastOrDefault(mount => mount.Target == path);
    }

    /// <summary>Returns the mount that holds a path, or null. Symbolic links are followed.</summary>
    public static MountedFileSystem? Containing(string path)
    {
        var directory = RealPath(path) + "/";
        return Read()
            .Where(mount => directory.StartsWith(mount.Target.TrimEnd('/') + "/", StringComparison.Ordinal))
            .MaxBy(mount => mount.Target.Length);
    }

    /// <summary>Parses the text of a table.</summary>
    public static IReadOnlyList<MountedFileSystem> Parse(string table)
    {
        // 36 35 98:0 /mnt1 /mnt2 rw,noatime master:1 - ext3 /dev/root rw,errors=continue
        List<MountedFileSystem> mounts = [];
        foreach (var line in table.Split('\n'))
        {
            var fields = line.Split(' ');
            var separator = Array.IndexOf(fields, "-");
            if (separator < 6 || fields.AsSpan(separator + 1) is not [var type, var source, var options, ..])
                continue;

            var readOnly = IsReadOnly(options);
            mounts.Add(
                new(
                    fields[0],
                    fields[2],
                    Unescape(fields[4]),
                    type,
                    Unescape(source),
                    readOnly || IsReadOnly(fields[5]),
                    readOnly
                )
                {
                    Options = options,
                    Root = Unescape(fields[3]),
                }
            );
        }

        return mounts;
    }

    private static bool IsReadOnly(string options) => options.Split(',').Contains("ro");

    /// <summary>Follows symbolic links, if the path exists.</summary>
    public static unsafe string RealPath(string path)
    {
        var resolved = stackalloc byte[4096]; // PATH_MAX
        return LibC.realpath(path, resolved) != 0
            ? Marshal.PtrToStringUTF8((nint)resolved)!
            : Path.GetFullPath(path).TrimEnd('/');
    }

    // The kernel writes a few ASCII characters, the backslash among them, as a backslash and three octal digits.
    private static string Unescape(string field)
    {
        var parts = field.Split('\\');
        var text = new StringBuilder(parts[0]);
        foreach (var part in parts.AsSpan(1))
        {
            if (part is [>= '0' and <= '1', >= '0' and <= '7', >= '0' and <= '7', ..])
                text.Append((char)Convert.ToByte(part[..3], 8)).Append(part.AsSpan(3));
            else
                text.Append('\\').Append(part);
        }

        return text.ToString();
    }
}
