using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Which of the shared volumes that are attached to the node a snapshot holds, and what else: pure but for the names of devices. Keep rules for volumes and seeds go by it.</summary>
internal static class HeldVolumes
{
    private const string ByGuid = "UUID=";

    /// <summary>What a backup of trees holds: each volume that lies whole in what is read.</summary>
    /// <param name="attached">The shared volumes here.</param>
    /// <param name="paths">What is read.</param>
    /// <param name="filter">What of it is not.</param>
    public static (IReadOnlyList<string> Volumes, SnapshotRest Beside) OfTrees(IReadOnlyCollection<AttachedVolume> attached, IReadOnlyCollection<string> paths, SourceFilter filter)
    {
        return ([.. attached.Where(volume => paths.Any(path => path == volume.Folder || (!filter.OneFileSystem && PathParts.IsIn(volume.Folder, path) && !IsLeftOut(volume.Folder, path)))).Select(volume => volume.Id)],
            paths.All(path => attached.Any(volume => volume.Folder == path)) ? SnapshotRest.None : RestOf(attached, paths));

        bool IsLeftOut(string folder, string above)
        {
            // Also by a pattern for whatever is in it: the folder that it is mounted on stays then, empty.
            for (var at = $"{folder}/-"; at.Length > above.Length; at = at.LastIndexOf('/') is > 0 and var slash ? at[..slash] : "/")
            {
                if (filter.Excludes.Match(at).Matches) return true;
            }

            return false;
        }
    }

    /// <summary>What the image of a device or file holds. One of the node's own is what its volume says.</summary>
    public static (IReadOnlyList<string> Volumes, SnapshotRest Beside) OfImage(IReadOnlyCollection<AttachedVolume> attached, string path) =>
        attached.FirstOrDefault(volume => DeviceOf(volume.Device) == DeviceOf(path)) is { } whole ? ([whole.Id], SnapshotRest.None)
        : attached.Any(volume => PathParts.IsIn(path, volume.Folder)) ? ([], SnapshotRest.Shared) : ([], SnapshotRest.Unknown);

    /// <summary>What the backup of a database holds. It stands for the volume that the server's data is on: files beside a running server are nothing that a copy of them could bring back.</summary>
    public static (IReadOnlyList<string> Volumes, SnapshotRest Beside) OfDatabase(IReadOnlyCollection<AttachedVolume> attached, string folder) =>
        ([.. attached.Where(volume => PathParts.IsIn(folder, volume.Folder)).OrderByDescending(volume => volume.Folder.Length).Take(1).Select(volume => volume.Id)], RestOf(attached, [folder]));

    private static SnapshotRest RestOf(IReadOnlyCollection<AttachedVolume> attached, IReadOnlyCollection<string> paths) =>
        paths.All(path => attached.Any(volume => PathParts.IsIn(path, volume.Folder))) ? SnapshotRest.Shared : SnapshotRest.Node;

    // One device has many names.
    private static string DeviceOf(string name)
    {
        var path = name.StartsWith(ByGuid, StringComparison.Ordinal) ? $"/dev/disk/by-uuid/{name[ByGuid.Length..]}" : name;
        try
        {
            return File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        }
        catch (IOException)
        {
            return path;
        }
    }
}
