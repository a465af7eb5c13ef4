using Holdfast.Protection.Restores;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>The entries of an image that no file system supplies.</summary>
public static class ImageNodes
{
    private const uint DirectoryMode = 0x41ED; // drwxr-xr-x

    public static string LeftOut(string path, Node node)
    {
        var what =
            path is ['/', 'p', .. var number] && number.Length > 0 && number.All(char.IsAsciiDigit)
                ? $"Partition {path[1..]}"
                : $"'{path}'";
        return ByteText.ToPrintable($"{what} is left out: {char.ToLowerInvariant(node.Error[0])}{node.Error[1..]}");
    }

    internal static Node Directory(string name) =>
        new()
        {
            Name = name,
            Type = NodeType.Directory,
            Mode = NodeMode.FromLinux(DirectoryMode),
        };

    /// <param name="reason">What follows "It".</param>
    internal static Node ClosedVolume(string name, string reason) => Directory(name) with { Error = Sentence(reason) };

    /// <inheritdoc cref="ClosedVolume"/>
    internal static Node Damaged(string name, string reason) =>
        new()
        {
            Name = name,
            Type = NodeType.File,
            Error = Sentence(reason),
        };

    /// <summary>Sorts a listing, and turns names that could lead out of their directory into damaged entries.</summary>
    internal static List<Node> Sort(IEnumerable<Node> nodes) =>
        [
            .. (
                from node in nodes
                let safe = NodeNames.IsSafe(node.Name) ? node : Damaged(Disarm(node.Name), "has an invalid name")
                group safe by safe.Name into same
                select same.Count() == 1 ? same.First() : Damaged(same.Key, "occurs more than once in its directory")
            ).OrderBy(node => node.Name, Comparer<string>.Create(ByteText.Compare)),
        ];

    private static string Disarm(string name) => "?" + name.Replace('/', '?').Replace('\0', '?');

    private static string Sentence(string reason) => $"It {ByteText.ToPrintable(reason.Trim().TrimEnd('.'))}.";
}
