using System.Text;

namespace Holdfast.Blocks.Machines;

/// <summary>Builds an archive in the "newc" format, which the kernel unpacks as an initramfs.</summary>
internal sealed class CpioArchive
{
    private const int DirectoryMode = 0x41ED; // drwxr-xr-x
    private const int FileMode = 0x81A4; // -rw-r--r--
    private const int LinkMode = 0xA1FF; // lrwxrwxrwx

    private readonly List<byte> _bytes = [];
    private readonly HashSet<string> _directories = [""];

    /// <param name="path">A relative path. Its directories are added too.</param>
    public void AddFile(string path, ReadOnlySpan<byte> content) => Add(path, FileMode, content);

    public void AddLink(string path, string target) => Add(path, LinkMode, Encoding.UTF8.GetBytes(target));

    public byte[] Finish()
    {
        Add("TRAILER!!!", 0, []);
        return [.. _bytes];
    }

    private void Add(string path, int mode, ReadOnlySpan<byte> content)
    {
        if (Path.GetDirectoryName(path) is { } parent && _directories.Add(parent))
            Add(parent, DirectoryMode, []);

        // Inode, mode, owner, group, links, time, length, four device numbers, length of the name, checksum.
        int[] fields = [0, mode, 0, 0, 1, 0, content.Length, 0, 0, 0, 0, Encoding.UTF8.GetByteCount(path) + 1, 0];
        AppendAligned(Encoding.UTF8.GetBytes($"070701{string.Concat(fields.Select(one => $"{one:X8}"))}{path}\0"));
        AppendAligned(content);
    }

    private void AppendAligned(ReadOnlySpan<byte> part)
    {
        _bytes.AddRange(part);
        while (_bytes.Count % 4 != 0)
            _bytes.Add(0);
    }
}
