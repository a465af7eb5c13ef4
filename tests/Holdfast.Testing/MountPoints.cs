namespace Holdfast.Testing;

internal static class MountPoints
{
    /// <summary>Lists the mount points at or below a directory as a process sees them, the newest first.</summary>
    public static List<string> Under(string directory, int processId) =>
        [
            .. Of(processId)
                .Select(mount => mount.Path)
                .Where(path => path == directory || path.StartsWith(directory + "/", StringComparison.Ordinal))
                .Reverse(),
        ];

    public static IEnumerable<(string Path, string Type)> Of(int processId) =>
        from line in File.ReadLines($"/proc/{processId}/mounts")
        let fields = line.Split(' ')
        select (Unescape(fields[1]), fields[2]);

    private static string Unescape(string path) =>
        path.Replace(@"\040", " ").Replace(@"\011", "\t").Replace(@"\012", "\n").Replace(@"\134", @"\");
}
