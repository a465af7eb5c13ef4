using System.ComponentModel;
using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Ranges;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>
/// The child process that mounts and reads the file systems of an image. Its parent serves the image through FUSE,
/// and so must not touch them.
/// </summary>
public sealed class ImageHelper
{
    public const string Command = "image-helper";
    public const int ProtocolVersion = 2;

    private readonly ImageMounts _mounts;
    private readonly NodeReader _nodes = new(TimeZoneInfo.Local, withAccessTime: false);
    private readonly byte[] _chunk = new byte[HelperRequest.ChunkBytes];

    private ImageHelper(ImageMounts mounts) => _mounts = mounts;

    /// <summary>Answers requests until the input ends, then unmounts everything.</summary>
    public static void Run(Stream input, Stream output)
    {
        using var mounts = new ImageMounts();
        var helper = new ImageHelper(mounts);
        using var reader = new BinaryReader(new BufferedStream(input));
        using var writer = new BinaryWriter(output);
        try
        {
            while (true)
            {
                var (succeeded, reply) = helper.TryAnswer(HelperRequest.ReadFrom(reader));
                writer.Write(succeeded);
                HelperRequest.WriteBytes(writer, reply.Span);
            }
        }
        catch (IOException)
        {
            // The parent has closed the pipes, or has died.
        }
    }

    private (bool Succeeded, ReadOnlyMemory<byte> Reply) TryAnswer(HelperRequest request)
    {
        try
        {
            return (true, Answer(request));
        }
        catch (Exception error) when (error is IOException or Win32Exception)
        {
            return (false, Encoding.UTF8.GetBytes(error.Message));
        }
    }

    private ReadOnlyMemory<byte> Answer(HelperRequest request)
    {
        switch (request.Operation)
        {
            case HelperOperation.Open:
                (_mounts.ImagePath, _mounts.SectorSize) = (request.Path, (int)request.Length);
                return default;
            case HelperOperation.Mount:
                _mounts.Mount(new(request.Path, request.Offset, request.Length, request.Argument));
                return default;
            case HelperOperation.Attach:
                _mounts.Attach(request.Path, request.Argument);
                return default;
            case HelperOperation.List:
                return HelperRequest.Encode(List(request.Path));
            case HelperOperation.DescribeGuestEntry:
                return HelperRequest.Encode([]);
            case HelperOperation.FindData:
                return HelperRequest.Encode(FindData(request.Path, request.Length));
            default:
                using (var file = _mounts.Open(request.Path, LibC.ReadOnly))
                    return Read(file, request.Offset, (int)request.Length);
        }
    }

    private List<Node> List(string path)
    {
        if (path.Length == 0 && _mounts.Partitions is { Count: > 0 } partitions)
            return [.. partitions.Select(name => Describe($"/{name}", name))];

        using var directory = _mounts.Open(path, LibC.ReadOnly | LibC.Directory);
        return [.. DirectoryListing.Read(directory).Select(name => Describe(directory, name, name))];
    }

    private Node Describe(string partition, string name)
    {
        using var root = _mounts.Open(partition, LibC.ReadOnly | LibC.Directory);
        return Describe(root, ".", name);
    }

    private Node Describe(Descriptor directory, string entry, string name)
    {
        var path = LinuxPath.Of($"/proc/self/fd/{directory.Number}/{entry}");
        try
        {
            return _nodes.Read(path, name, FileStat.Of(path));
        }
        catch (LinuxError error)
        {
            return ImageNodes.Damaged(name, $"cannot be read: {error.Message}");
        }
    }

    private RangeSet FindData(string path, long length)
    {
        using var file = _mounts.Open(path, LibC.ReadOnly);
        List<ByteRange> ranges = [];
        for (var at = 0L; at < length && file.NextData(at) is { } start; at = start + _chunk.Length)
            ranges.Add(new(start, _chunk.Length));
        return RangeSet.Of(ranges);
    }

    private ReadOnlyMemory<byte> Read(Descriptor file, long offset, int count)
    {
        for (var done = 0; done < count; )
        {
            var read = file.Read(_chunk.AsSpan(done, count - done), offset + done);
            done += read > 0 ? read : throw new IOException("The file is shorter than its recorded size");
        }

        return _chunk.AsMemory(0, count);
    }
}
