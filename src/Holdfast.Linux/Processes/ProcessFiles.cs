using System.Globalization;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Processes;

/// <summary>Finds the files that other processes use, by identity. It waits for no file system's server.</summary>
public static class ProcessFiles
{
    private const int CachedAttributes = 0x4000; // AT_STATX_DONT_SYNC

    public static IEnumerable<int> Others() =>
        Directory
            .GetDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(id => id != 0 && id != Environment.ProcessId)
            .Order();

    public static string NameOf(int process) => Read($"{process}", "comm").TrimEnd('\n');

    /// <summary>Finds the processes that have a file of a file system open or mapped, or a directory in it.</summary>
    /// <param name="device">Major and minor number, as in the mount table.</param>
    public static IEnumerable<int> FindUsersOfDevice(string device)
    {
        var numbers = Array.ConvertAll(device.Split(':'), text => uint.Parse(text, CultureInfo.InvariantCulture));
        var inMaps = $" {numbers[0]:x2}:{numbers[1]:x2} ";
        return Others()
            .Where(id =>
                LinksOf(id)
                    .Any(link => Identify(link) is { } file && (file.Major, file.Minor) == (numbers[0], numbers[1]))
                || Read($"{id}", "maps").Contains(inMaps, StringComparison.Ordinal)
            );
    }

    /// <summary>Finds the processes that have a file open, under any name.</summary>
    public static IEnumerable<int> FindUsersOfFile(string path) =>
        Identify(path) is { } file ? Others().Where(id => LinksOf(id).Any(link => Identify(link) == file)) : [];

    /// <summary>Finds the processes whose working directory is this very directory.</summary>
    public static IEnumerable<int> FindWorkingIn(string directory) =>
        Identify(directory) is { } file ? Others().Where(id => Identify($"/proc/{id}/cwd") == file) : [];

    public static bool HasOpen(int process, string path) =>
        Identify(path) is { } file && LinksOf(process).Any(link => Identify(link) == file);

    /// <summary>Returns the major and minor number of a path's file system, or null.</summary>
    public static string? DeviceOf(string path) => Identify(path) is { } file ? $"{file.Major}:{file.Minor}" : null;

    /// <summary>Whether a process has this process's root directory, unlike one in a container.</summary>
    public static bool HasOwnRoot(int process) => Identify($"/proc/{process}/root") == Identify("/");

    /// <summary>Lists the files that a process has open, and its working directory.</summary>
    public static IEnumerable<UsedFile> FilesOf(int process) =>
        from link in LinksOf(process)
        let name = Path.GetFileName(link)
        where name != "root"
        let target = Try(() => new FileInfo(link).LinkTarget)
        where Path.IsPathRooted(target)
        select new UsedFile(target, DeviceOf(link), IsDirectory: name == "cwd", IsWritable(link));

    /// <summary>Kills the children of this process, including those that a native library has started.</summary>
    public static void KillChildren()
    {
        const int Kill = 9;
        foreach (
            var id in Others()
                .Where(id =>
                    Read($"{id}", "status").Contains($"\nPPid:\t{Environment.ProcessId}\n", StringComparison.Ordinal)
                )
        )
            _ = LibC.kill(id, Kill);
    }

    public static string? MountNamespaceOf(string process) =>
        Try(() => new FileInfo($"/proc/{process}/ns/mnt").LinkTarget);

    public static string Read(string process, string file) =>
        Try(() => File.ReadAllText($"/proc/{process}/{file}")) ?? "";

    /// <summary>Lists the names of a process's open files, working directory and root.</summary>
    public static IEnumerable<string> LinkTargetsOf(int process) =>
        LinksOf(process).Select(link => Try(() => new FileInfo(link).LinkTarget)).OfType<string>();

    // Listing fd itself would call stat on every open file.
    private static IEnumerable<string> LinksOf(int process) =>
        (Try(() => Directory.GetFiles($"/proc/{process}/fdinfo")) ?? [])
            .Select(info => $"fd/{Path.GetFileName(info)}")
            .Concat(["cwd", "root"])
            .Select(link => $"/proc/{process}/{link}");

    // The mode of a descriptor's link shows how the file was opened.
    private static bool IsWritable(string link)
    {
        const int NoFollow = 0x100;
        return LibC.statx(LibC.AtCurrentDirectory, link, NoFollow, LibC.BasicStats, out var status) == 0
            && ((UnixFileMode)status.Mode).HasFlag(UnixFileMode.UserWrite);
    }

    private static (uint Major, uint Minor, ulong Inode)? Identify(string path) =>
        LibC.statx(LibC.AtCurrentDirectory, path, CachedAttributes, 0, out var status) == 0
            ? (status.DeviceMajor, status.DeviceMinor, status.Inode)
            : null;

    private static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null; // The process has exited, or belongs to another account.
        }
    }
}
