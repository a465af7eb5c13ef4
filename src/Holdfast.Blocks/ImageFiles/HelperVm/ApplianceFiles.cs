using System.Text.Json;
using Holdfast.Protection.Ranges;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>Answers the requests for files from the volumes that the helper VM has mounted.</summary>
internal sealed class ApplianceFiles
{
    // What ntfs-3g shows as the target of a file that is compressed by WOF, deduplicated, or in a cloud.
    private const string UnsupportedReparsePoint = "unsupported reparse";
    private const long SmallestHole = 8 << 20;

    private readonly Appliance _vm;
    private readonly PathMap _volumes;
    private readonly GuestSystem _system;
    private readonly HashSet<string> _topNames;
    private readonly Dictionary<string, PathMap> _guestPaths = [];

    public ApplianceFiles(Appliance vm, int diskCount, IReadOnlyList<byte[]> keys)
    {
        var (report, volumes) = new VolumeMounter(vm, diskCount, keys).MountAll();
        _vm = vm;
        _volumes = new([
            .. volumes.Select(one => new MappedDirectory(
                one.Path,
                one.Problem is null ? one.Directory : null,
                one.Problem
            )),
        ]);
        _system = new(vm, report, new(report, diskCount), volumes);
        _topNames = [.. List(_volumes, "").Select(node => node.Name)];
    }

    /// <exception cref="HelperException">The request failed.</exception>
    public byte[] Answer(HelperRequest request) =>
        request.Operation switch
        {
            HelperOperation.List => HelperRequest.Encode(List(MapOf(request.Path), request.Path)),
            HelperOperation.DescribeGuestEntry => HelperRequest.Encode(DescribeGuestEntry(request.Path)),
            HelperOperation.FindData => HelperRequest.Encode(FindData(FileOf(request.Path), request.Length)),
            HelperOperation.Read => _vm.Read(FileOf(request.Path), request.Offset, (int)request.Length),
            _ => throw new HelperException("the request is unknown"),
        };

    private static Node ToNode(string name, Guestfs.Status status)
    {
        var type = NodeMode.TypeOf((uint)status.Mode);
        var modified = TimeOf(status.ModifiedSeconds, status.ModifiedNanoseconds);
        return new()
        {
            Name = name,
            Type = type,
            Mode = NodeMode.FromLinux((uint)status.Mode),
            ModifiedAt = modified,
            AccessedAt = modified,
            ChangedAt = TimeOf(status.ChangedSeconds, status.ChangedNanoseconds),
            Uid = (uint)status.User,
            Gid = (uint)status.Group,
            Inode = (ulong)status.Inode,
            DeviceId = (ulong)status.Device,
            Size = type == NodeType.File ? (ulong)status.Size : 0,
            Links = type is NodeType.Directory or NodeType.Fifo or NodeType.Socket ? 0 : (ulong)status.Links,
            Device = type is NodeType.BlockDevice or NodeType.CharacterDevice ? (ulong)status.DeviceNumber : 0,
        };

        static NodeTime TimeOf(long seconds, long nanoseconds) =>
            NodeTime.In(TimeZoneInfo.Local, seconds, (int)Math.Clamp(nanoseconds, 0, 999_999_999));
    }

    private PathMap MapOf(string path)
    {
        if (path.Split('/') is not [_, var first, ..] || _topNames.Contains(first))
            return _volumes;
        var key = GuestPathText.IsDrive(first) ? first : "/";
        if (!_guestPaths.TryGetValue(key, out var map))
            _guestPaths[key] = map = key == "/" ? _system.FindLinux() : _system.FindDrive(first);
        return map;
    }

    private string FileOf(string path) => MapOf(path).Resolve(path) ?? throw new HelperException("it is not a file");

    private List<Node> DescribeGuestEntry(string path)
    {
        try
        {
            return List(MapOf(path), "").FindAll(node => node.Name == path[1..]);
        }
        catch (HelperException error) when (_vm.IsRunning)
        {
            return [ImageNodes.ClosedVolume(path[1..], error.Message)];
        }
    }

    private List<Node> List(PathMap map, string path)
    {
        var directory = map.Resolve(path);
        var nodes = directory is null ? [] : Describe(directory, _vm.List(directory));
        foreach (var (name, entry) in map.Below(path).Where(below => below.Entry is not null || directory is null))
        {
            nodes.RemoveAll(node => node.Name == name);
            nodes.Add(
                entry is null ? ImageNodes.Directory(name)
                : entry.Target is null ? ImageNodes.ClosedVolume(name, entry.Problem!)
                : DescribeAlone(entry.Target, ".") with { Name = name }
            );
        }

        return nodes;
    }

    private List<Node> Describe(string directory, List<string> names)
    {
        try
        {
            return names.Count == 0 ? [] : DescribeTogether(directory, names);
        }
        catch (HelperException) when (_vm.IsRunning)
        {
            // One damaged attribute fails a whole batch, and so do many large ones.
            return names.ConvertAll(name => DescribeAlone(directory, name));
        }
    }

    private Node DescribeAlone(string directory, string name)
    {
        try
        {
            return DescribeTogether(directory, [name])[0];
        }
        catch (HelperException error) when (_vm.IsRunning)
        {
            return ImageNodes.Damaged(name, $"cannot be read: {error.Message}");
        }
    }

    private List<Node> DescribeTogether(string directory, List<string> names)
    {
        var (statuses, attributes) = (_vm.Stat(directory, names), _vm.ListAttributes(directory, names));
        List<Node> nodes = [.. names.Zip(statuses, ToNode)];
        var targets = nodes.Exists(node => node.Type == NodeType.SymbolicLink) ? _vm.ReadLinks(directory, names) : [];
        return [.. nodes.Select(Complete)];

        Node Complete(Node node, int at) =>
            statuses[at].Inode == -1 || node.Type == NodeType.Unknown
                ? ImageNodes.Damaged(node.Name, "has a damaged inode or directory entry")
            : node.Type != NodeType.SymbolicLink ? node with { ExtendedAttributes = attributes[at] }
            : targets[at].Length == 0 ? ImageNodes.Damaged(node.Name, "is a link that cannot be read")
            : targets[at].StartsWith(UnsupportedReparsePoint, StringComparison.Ordinal)
                ? ImageNodes.Damaged(node.Name, "is stored in a way that only Windows can read, such as deduplication")
            : node with { LinkTarget = WithoutMountPoint(targets[at]) };

        // ntfs-3g makes the target of a junction begin with its own mount point.
        string WithoutMountPoint(string target)
        {
            var mountPoint = $"{Appliance.Root}/{directory.Split('/')[1]}/";
            return target.StartsWith(mountPoint, StringComparison.Ordinal)
                ? Path.GetRelativePath(Appliance.Root + directory, target)
                : target;
        }
    }

    private RangeSet FindData(string file, long length)
    {
        var status = _vm.Stat(Path.GetDirectoryName(file)!, [Path.GetFileName(file)])[0];
        if (length - (status.Blocks * 512) < SmallestHole)
            return RangeSet.All(length);
        try
        {
            // libguestfs has no call for SEEK_HOLE.
            using var map = JsonDocument.Parse(
                _vm.Run($"qemu-img map --output=json -f raw {Appliance.Quote(Appliance.Root + file)}")
            );
            var holes =
                from extent in map.RootElement.EnumerateArray()
                where extent.GetProperty("zero").GetBoolean()
                select new ByteRange(extent.GetProperty("start").GetInt64(), extent.GetProperty("length").GetInt64());
            return RangeSet.All(length).Except(RangeSet.Of(holes));
        }
        catch (Exception error) when (error is HelperException or JsonException && _vm.IsRunning)
        {
            return RangeSet.All(length); // Reading the holes is only slower.
        }
    }
}
