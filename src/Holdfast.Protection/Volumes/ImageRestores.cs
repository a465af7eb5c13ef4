using Holdfast.Linux.Mounts;
using Holdfast.Protection.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Restores;

namespace Holdfast.Protection.Volumes;

/// <summary>Finds an unfinished instant restore on an image that is mounted here. Its files there have holes.</summary>
internal static class ImageRestores
{
    /// <returns>The restore's target, or null.</returns>
    public static async Task<string?> FindAsync(string image, CancellationToken token)
    {
        var (table, devices) = (MountTable.Read(), await DevicesOfAsync(image, token));
        foreach (
            var mount in table.Where(one =>
                one.Device.StartsWith('/') && devices.Contains(MountTable.RealPath(one.Device))
            )
        )
        {
            if (table.FirstOrDefault(one => InstantMounts.Is(one) && HolderOf(one.Target) == mount) is { } running)
                return running.Target;
            string[] search =
            [
                mount.Target,
                "-xdev",
                "-name",
                UnfinishedRestore.DirectoryName,
                "-printf",
                "%h",
                "-quit",
            ];
            if ((await Tool.TryAsync("find", search, token)).Output is [_, ..] stopped)
                return stopped;
        }

        return null;

        MountedFileSystem? HolderOf(string target) =>
            table
                .Reverse()
                .Where(one => !InstantMounts.Is(one) && PathParts.IsIn(target, one.Target))
                .MaxBy(one => one.Target.Length);
    }

    /// <summary>The device or the file's loop devices, with their partitions and what is stacked on them.</summary>
    private static async Task<HashSet<string>> DevicesOfAsync(string image, CancellationToken token)
    {
        var path = MountTable.RealPath(image);
        string[] whole = VolumeCalls.Stat(path).IsBlockDevice
            ? [path]
            :
            [
                .. from device in Directory.Exists("/sys/block") ? Directory.GetDirectories("/sys/block", "loop*") : []
                where BackingFileOf(device) == path
                select $"/dev/{Path.GetFileName(device)}",
            ];
        var stacked =
            whole.Length == 0 ? "" : (await Tool.TryAsync("lsblk", ["-nrpo", "KNAME", .. whole], token)).Output;
        return [.. whole, .. stacked.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
    }

    private static string? BackingFileOf(string device)
    {
        try
        {
            return File.ReadAllText($"{device}/loop/backing_file").TrimEnd('\n');
        }
        catch (IOException)
        {
            return null; // It is not in use.
        }
    }
}
