using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Protection.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Reliability.Tests.Comparison;

/// <summary>Everything that can be asked about the things in a directory, as one line for each path.</summary>
internal static class TreePicture
{
    /// <summary>All paths below a directory, relative to it, with what they are.</summary>
    public static IReadOnlyList<(string Path, NodeType Type)> ListOf(string folder)
    {
        List<(string, NodeType)> list = [];
        Walk(LinuxPath.Of(folder), "", (_, name, stat) => list.Add((name, stat.Type)));
        return list;
    }

    /// <summary>The inode numbers below a directory, by printable relative path.</summary>
    public static Dictionary<string, ulong> InodesOf(string folder)
    {
        Dictionary<string, ulong> inodes = [];
        Walk(LinuxPath.Of(folder), "", (_, name, stat) => inodes[ByteText.ToPrintable(name)] = stat.Inode);
        return inodes;
    }

    /// <summary>The picture. Sockets are in no backup, and so in no picture.</summary>
    /// <param name="folder">The directory.</param>
    /// <param name="namesOfLinks">Whether it shows which symbolic links are one with several names: restic 0.14 restores several.</param>
    /// <param name="includes">Selects paths by their printable form.</param>
    public static SortedDictionary<string, string> Of(
        string folder, bool namesOfLinks = true, Func<string, bool>? includes = null)
    {
        SortedDictionary<string, string> picture = new(StringComparer.Ordinal);
        Dictionary<(ulong, ulong), string> names = [];
        Walk(LinuxPath.Of(folder), "", (path, name, stat) =>
        {
            if (stat.Type == NodeType.Socket || includes?.Invoke(ByteText.ToPrintable(name)) == false) return;
            var first = names.TryAdd((stat.Device, stat.Inode), name) || (stat.Type == NodeType.SymbolicLink && !namesOfLinks) ? "" : names[(stat.Device, stat.Inode)];
            var content = stat.Type switch
            {
                NodeType.File => Convert.ToHexStringLower(HashOf(path)),
                NodeType.SymbolicLink => SymbolicLink.Read(path),
                _ => "",
            };
            var attributes = stat.Type == NodeType.SymbolicLink ? "" : string.Join(',', ExtendedAttributes.Of(path).Select(attribute => $"{attribute.Name}={Convert.ToHexString(attribute.Value)}").Order(StringComparer.Ordinal));
            picture[name] = ByteText.ToPrintable(string.Create(CultureInfo.InvariantCulture,
                $"{stat.Type} {Convert.ToString(stat.Mode & 0xFFF, 8)} {stat.Uid}:{stat.Gid} {(stat.Type == NodeType.File ? stat.Size : 0)} {stat.Modified.Seconds}.{stat.Modified.Nanoseconds:d9} device {stat.DeviceNumber} [{attributes}] same as '{first}' {content}"));
        });
        return picture;
    }

    /// <summary>The lines that differ; empty when none do.</summary>
    public static string Difference(SortedDictionary<string, string> expected, SortedDictionary<string, string> found)
    {
        var text = new StringBuilder();
        foreach (var path in expected.Keys.Union(found.Keys).Order(StringComparer.Ordinal))
        {
            var (one, other) = (expected.GetValueOrDefault(path), found.GetValueOrDefault(path));
            if (one != other) text.AppendLine(CultureInfo.InvariantCulture, $"{ByteText.ToPrintable(path)}\n  expected {one ?? "nothing"}\n  found    {other ?? "nothing"}");
        }

        return text.ToString();
    }

    private static void Walk(LinuxPath directory, string name, Action<LinuxPath, string, FileStat> visit)
    {
        foreach (var entry in DirectoryListing.Read(directory))
        {
            var (path, below) = (directory.Child(entry), name.Length == 0 ? entry : name + "/" + entry);
            var stat = FileStat.Of(path);
            visit(path, below, stat);
            if (stat.Type == NodeType.Directory) Walk(path, below, visit);
        }
    }

    private static byte[] HashOf(LinuxPath path)
    {
        using var file = Descriptor.OpenToRead(path, directory: false);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[256 * 1024];
        for (long offset = 0; file.Read(buffer, offset) is > 0 and var read; offset += read) hash.AppendData(buffer, 0, read);
        return hash.GetHashAndReset();
    }
}
