namespace Holdfast.Fleet.Tests;

/// <summary>What failing storage does to a file.</summary>
internal static class FileDamage
{
    public static readonly string[] Kinds = ["delete", "truncate", "corrupt"];

    public static FileInfo[] FilesIn(string directory) =>
        [.. new DirectoryInfo(directory).GetFiles("*", SearchOption.AllDirectories).OrderBy(file => file.Length)];

    /// <param name="position">Where in the file, from 0 to below 1.</param>
    public static void Apply(string kind, string path, double position = 0.3)
    {
        var content = File.ReadAllBytes(path);
        var offset = (int)(content.Length * position);
        File.Delete(path);
        if (kind == "delete" || content.Length == 0)
            return;
        content[offset] ^= 1;
        File.WriteAllBytes(path, kind == "truncate" ? content[..offset] : content);
    }
}
