using System.Globalization;
using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Volumes;

/// <summary>Notices writes to an image that no snapshot holds still, from now until it has been read.</summary>
internal sealed class ImageWriters(string path)
{
    private const int WrittenSectorsField = 6;

    private readonly (bool IsOpen, string Version) _before = (IsOpenForWriting(path), VersionOf(path));

    /// <summary>Returns a clause that follows the image's path; null if nothing wrote to it.</summary>
    public string? FindProblem() =>
        VersionOf(path) != _before.Version ? "changed while it was read"
        : _before.IsOpen || IsOpenForWriting(path) ? "is open for writing"
        : null;

    /// <summary>Sees the programs of this machine that this account may see.</summary>
    public static bool IsOpenForWriting(string path)
    {
        // A network file system refuses every lease, and a device has none.
        if (VolumeCalls.Stat(path).IsBlockDevice || (MountTable.Containing(path) is { } at && DataMounts.IsNetwork(at)))
            return Directory.EnumerateDirectories("/proc").Any(process => Writes(process, MountTable.RealPath(path)));
        using var file = Descriptor.OpenToRead(LinuxPath.Of(MountTable.RealPath(path)), directory: false);
        return FileLease.HasWriters(file.Number);
    }

    // A descriptor's link has the permissions with which it was opened.
    private static bool Writes(string process, string path)
    {
        try
        {
            return new DirectoryInfo($"{process}/fd")
                .EnumerateFileSystemInfos()
                .Any(link => link.LinkTarget == path && (FileStat.Of(LinuxPath.Of(link.FullName)).Mode & 0x80) != 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or LinuxError)
        {
            return false;
        }
    }

    private static string VersionOf(string path)
    {
        var stat = VolumeCalls.Stat(path);
        if (!stat.IsBlockDevice)
            return string.Create(CultureInfo.InvariantCulture, $"{stat.Size} {stat.Modified.TotalNanoseconds}");
        var counters = $"/sys/dev/block/{DeviceMounts.NumbersOf(path)}/stat";
        return File.Exists(counters)
            ? File.ReadAllText(counters).Split(' ', StringSplitOptions.RemoveEmptyEntries)[WrittenSectorsField]
            : "";
    }
}
