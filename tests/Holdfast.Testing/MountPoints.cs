namespace Holdfast.Testing;

internal static class MountPoints
{
    /// <summary>Lists the mount points at or below a directory as a process sees them, the newest first.</summary>
    public static List<string> Under(string directory, int processId) =>
        [
            .. File.ReadLines($"/proc/{processId}/mounts")
                .Select(line => Unescape(line.Split(' ')[1]))
                .Where(path => path == directory || path.StartsWith(directory + "/", StringComparison.Ordinal))
                .Reverse(),
        ];

    public static string Unescape(string path) =>
        path.Replace(@"\040", " ").Replace(@"\011", "\t").Replace(@"\012", "\n").Replace(@"\134", @"\");
}
