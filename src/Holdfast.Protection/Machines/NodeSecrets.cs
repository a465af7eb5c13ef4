using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;

namespace Holdfast.Protection.Machines;

/// <summary>The files of a node that hold its keys or the cluster's records, and that a recovery key protects (ADR 123).</summary>
public sealed class NodeSecrets(string stateDirectory)
{
    // node.json has no secret, but an agent that finds it without the keys cannot start.
    private static readonly string[] Files = ["node.json*", "cluster.key*", "store.db*", "log-masks.json*"];
    private static readonly string[] NeededDirectories = ["trust", "backups"];
    private static readonly string[] Directories = [.. NeededDirectories, "etcd*", "recovery"];

    private readonly string _state = BytePaths.Resolve(stateDirectory) ?? stateDirectory;

    /// <summary>Gets the existing directories, wherever a symlink has put them.</summary>
    private List<string> PresentDirectories => field ??= Find(Directories);

    /// <summary>Returns the exclude patterns for a backup of a directory; none if it has no secret below it.</summary>
    public IEnumerable<string> PatternsBelow(BackupSource source)
    {
        if (RealPathOf(source) is not { } real || IsSecret(source))
            yield break;
        if (PathParts.IsIn(_state, real))
        {
            // A restored node keeps its former state beside the new one, and at first a copy of the cluster key.
            var state = Recorded(_state);
            foreach (var name in Files.Concat(Directories.Select(directory => $"{directory}/*")))
            {
                yield return $"{state}/{name}";
                yield return $"{state}.before-recovery*/{name}";
            }

            yield return $"{state}-first-boot/*";
        }

        foreach (var moved in PresentDirectories.Where(one => PathParts.Parent(one) != _state))
        {
            if (PathParts.IsIn(moved, real))
                yield return $"{Recorded(moved)}/*";
        }

        string Recorded(string path) =>
            OtherVolumes.PatternOf(PathParts.Clean($"{BytePaths.Absolute(source.Path)}/{path[real.Length..]}"));
    }

    /// <summary>Whether a source is itself one of the secret files or directories, or lies in one.</summary>
    public bool IsSecret(BackupSource source) =>
        RealPathOf(source) is { } real && PresentDirectories.Concat(Find(Files)).Any(one => PathParts.IsIn(real, one));

    /// <summary>Whether an image of a device, file or mount point contains the state directory.</summary>
    public bool IsInImageOf(string path)
    {
        if (MountTable.Containing(_state) is not { } mount || BytePaths.Resolve(path) is not { } image)
            return false;
        return Directory.Exists(image)
            ? MountTable.Containing(image)?.DeviceNumber == mount.DeviceNumber
            : LiesOn(Path.GetFileName(BytePaths.Resolve(mount.Device) ?? ""));

        bool LiesOn(string device)
        {
            if (device.Length == 0 || BytePaths.Resolve($"/sys/class/block/{device}") is not { } sysfs)
                return false;
            var below =
                File.Exists($"{sysfs}/partition") ? [PathParts.Parent(sysfs)]
                : Directory.Exists($"{sysfs}/slaves") ? Directory.GetFileSystemEntries($"{sysfs}/slaves")
                : [];
            return image == $"/dev/{device}"
                || image == Sysfs.Attribute(sysfs, "loop/backing_file")
                || below.Any(one => LiesOn(Path.GetFileName(one)));
        }
    }

    /// <summary>What a recovered node needs. A voter among others discards its copy of the store anyway.</summary>
    internal IEnumerable<string> ListNeeded(MachineNode? node) =>
        Find([.. Files, .. NeededDirectories])
            .Concat(node is { HasOnlyStore: true, EtcdDirectory: { } etcd } ? [etcd] : []);

    /// <summary>Whether a volume holds nothing but secrets, so that a machine backup has no other file from it.</summary>
    internal bool Fills(string mountPoint) => PresentDirectories.Contains(mountPoint);

    // A backup records a symlink that it is given, unless the name ends with a slash.
    private static string? RealPathOf(BackupSource source)
    {
        var path = BytePaths.Absolute(source.FollowTrailingSlash().ReadFrom);
        return path == "/" ? path
            : BytePaths.Resolve(PathParts.Parent(path)) is { } parent ? Path.Join(parent, Path.GetFileName(path))
            : null;
    }

    private List<string> Find(string[] names) =>
        [
            .. names
                .SelectMany(name => Directory.EnumerateFileSystemEntries(_state, name, new EnumerationOptions()))
                .Select(BytePaths.Resolve)
                .OfType<string>(),
        ];
}
