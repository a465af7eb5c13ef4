using Holdfast.Linux.Mounts;

namespace Holdfast.Protection.Volumes;

/// <summary>
/// What is mounted below the folders of a backup and is another volume. All subvolumes of a btrfs are one volume, though their files have device numbers of their own: so this goes by the
/// kernel's table of mounts.
/// </summary>
public static class OtherVolumes
{
    /// <summary>Where they are mounted. One that a folder of the backup is, or is in, is none of them.</summary>
    /// <param name="folders">The folders: absolute.</param>
    public static IReadOnlyList<string> Below(IReadOnlyCollection<string> folders) => Below(MountTable.Read(), folders);

    /// <summary>The pattern that matches a folder and nothing else.</summary>
    public static string PatternOf(string folder) => string.Concat(folder.Select(letter => letter is '\\' or '*' or '?' or '[' ? $"\\{letter}" : $"{letter}"));

    /// <summary>A pattern that leaves out what is in a folder, and keeps the folder.</summary>
    public static string PatternOfContent(string folder) => PatternOf(folder) + "/*";

    internal static IReadOnlyList<string> Below(IEnumerable<MountedFileSystem> table, IReadOnlyCollection<string> folders) =>
        Below(table.Where(one => !InstantMounts.Is(one)).Select(one => (one.Target, one.DeviceNumber)), folders);

    internal static IReadOnlyList<string> Below(IEnumerable<(string Folder, string Device)> mounts, IReadOnlyCollection<string> folders)
    {
        Dictionary<string, string> devices = new(StringComparer.Ordinal);
        foreach (var (folder, device) in mounts) devices[folder] = device; // What was mounted last covers what was there.
        return
        [
            .. from mount in devices.Keys
               let above = folders.Where(folder => DeviceMounts.IsBelow(mount, folder)).MaxBy(folder => folder.Length)
               where above is not null && devices[mount] != DeviceAt(above) && !folders.Any(folder => folder == mount || DeviceMounts.IsBelow(folder, mount))
               orderby mount
               select mount,
        ];

        string? DeviceAt(string folder) => devices.Where(mount => mount.Key == folder || DeviceMounts.IsBelow(folder, mount.Key)).MaxBy(mount => mount.Key.Length).Value;
    }
}
