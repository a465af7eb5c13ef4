using System.Collections.Concurrent;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Hydration;

/// <summary>
/// The backing directories of a new instant restore. The caller fills them with ordinary I/O, and defers the content
/// of any file to hydration. A deferred file can be renamed or deleted, but must not be read or written.
/// </summary>
public sealed class Skeleton
{
    private readonly InstantDirectory _directory;
    private readonly VaultRepository _vault;
    private readonly NewDirectories _created;
    private readonly List<TargetDirectory> _targets = [];
    private readonly ConcurrentQueue<ManifestFile> _files = [];
    private InstantRecord _record;
    private int _links;

    /// <summary>Starts with empty directories, and deletes what an interrupted attempt left.</summary>
    public Skeleton(InstantDirectory directory, InstantRecord record, VaultRepository vault, NewDirectories created)
    {
        if (directory.IsBuilt)
            throw new InvalidOperationException("The skeleton has been committed.");
        (_directory, _record, _vault, _created) = (directory, record, vault, created);
        HydrationMarkers.Set(directory.DataPath, HydrationMarkers.Building);
        directory.DiscardOtherTargets();
        directory.Save(record);
        Root = Claim(directory.Target);
    }

    /// <summary>Gets the backing directory of the main target. Its owner and mode become the target's.</summary>
    public string Root { get; }

    /// <summary>Gets whether this restore has created the main target.</summary>
    public bool IsTargetNew => _created.Contains(_directory.Target);

    /// <summary>Adds another new or empty directory, and returns its backing directory.</summary>
    public string AddTarget(string target)
    {
        var path = TargetMounts.Uncover(target);
        if (_targets.Find(one => PathParts.IsIn(path, one.Path) || PathParts.IsIn(one.Path, path)) is { } other)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "restore.targets-nested",
                $"An instant restore cannot use both {other.Path} and {path}, because one is inside the other.",
                "Choose separate directories."
            );
        }

        if (TargetDirectory.FindEntry(path, allowHidden: false) is { } entry)
            throw HydrationErrors.NotEmpty(path, entry);
        _directory.Save(_record = _record with { OtherTargets = [.. _record.OtherTargets, path] });
        _created.Create(path);
        return Claim(path);
    }

    public void RecordDatabase(string name, string? startCommand) =>
        _directory.Save(_record = _record with { Database = name, StartCommand = startCommand });

    /// <summary>Turns an empty file into a sparse one with the content of a node. Thread safe.</summary>
    /// <exception cref="HoldfastException"><c>restore.incomplete</c>: the vault lacks part of the content.</exception>
    public unsafe void Defer(string path, Node node)
    {
        var target = _targets.FindIndex(one => PathParts.IsIn(path, one.FilesPath));
        if (target < 0)
            throw new ArgumentException($"{path} is not in a backing directory.", nameof(path));
        var visible = _targets[target].Path + path[_targets[target].FilesPath.Length..];
        var (blobs, offsets) = ChunksOf(visible, node);
        if (blobs.Length == 0)
            return;

        var (source, link) = (LinuxPath.Of(path), Interlocked.Increment(ref _links));
        using var file = Descriptor.OpenAt(
            LibC.AtCurrentDirectory,
            source.Terminated,
            LibC.WriteOnly | LibC.NoFollow,
            0
        );
        if (LibC.ftruncate(file.Number, offsets[^1]) != 0)
            throw LinuxError.Last("truncate");
        fixed (byte* from = source.Terminated)
        fixed (byte* to = LinkPath(target, link).Terminated)
        {
            if (LibC.linkat(LibC.AtCurrentDirectory, from, LibC.AtCurrentDirectory, to, 0) != 0)
                throw LinuxError.Last("link");
        }

        _files.Enqueue(new(link, target, visible, default, blobs, offsets));
    }

    /// <summary>Restores a tree to a backing directory or below, and defers the content of its files.</summary>
    public Task<RestoreResult> RestoreAsync(
        RestoreRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    ) => new TreeRestore(_vault, time).RunAsync(request with { DeferContent = Defer, Sync = false }, cancellationToken);

    /// <summary>Returns the targets whose data exceeds the free space. It may still fit if it has holes.</summary>
    public IEnumerable<(string Target, long Bytes, long FreeBytes)> FindShortTargets() =>
        from files in _files.GroupBy(file => _targets[file.Target].Path)
        let bytes = files.Sum(file => file.Offsets[^1])
        let free = new DriveInfo(files.Key).AvailableFreeSpace
        where bytes > free
        select (files.Key, bytes, free);

    /// <summary>Makes the skeleton durable. From then on it is resumed, never built again.</summary>
    public void Commit()
    {
        foreach (var target in _targets)
        {
            // Such as this process's own cache, which it would then reach through its own mount.
            if (TargetDirectory.FindEntry(target.Path, allowHidden: true) is { } entry)
                throw HydrationErrors.NotEmpty(target.Path, entry);
            if (Path.Exists(Path.Join(target.FilesPath, UnfinishedRestore.DirectoryName)))
                throw HydrationErrors.ReservedName();
            using var root = TargetRoot.Open(target.Path);
            if (root.Sync() is { } failure)
                throw new IOException(failure);
        }

        var files = _files.Select(file =>
            file with
            {
                Modified = FileStat.Of(LinkPath(file.Target, file.Link)).Modified,
            }
        );
        Manifest.Create(_directory.ManifestPath, _directory.MapPath, [.. files]);
        File.Delete(Path.Join(_directory.DataPath, HydrationMarkers.Building));
        DurableFolder.Sync(_directory.DataPath);
    }

    private LinuxPath LinkPath(int target, int link) => LinuxPath.Of($"{_targets[target].LinksPath}/{link}");

    private string Claim(string path)
    {
        var target = new TargetDirectory(path, _record.Id);
        target.Claim();
        _targets.Add(target);
        return target.FilesPath;
    }

    private (BlobId[] Blobs, long[] Offsets) ChunksOf(string path, Node node)
    {
        List<BlobId> blobs = [];
        List<long> offsets = [0];
        foreach (var id in node.Content ?? [])
        {
            if (!_vault.TryGetLength(BlobKind.Data, id, out var length))
                throw Incomplete($"blob {id.ToShortString()} is missing from the vault");
            if (length == 0)
                continue;
            blobs.Add(id);
            offsets.Add(offsets[^1] + length);
        }

        return (ulong)offsets[^1] == node.Size
            ? ([.. blobs], [.. offsets])
            : throw Incomplete($"its blobs total {offsets[^1]} bytes, but its recorded size is {node.Size}");

        HoldfastException Incomplete(string cause) =>
            new(
                ErrorKind.Conflict,
                "restore.incomplete",
                $"{ByteText.ToPrintable(path)} cannot be restored: {cause}.",
                "Exclude the file, choose another snapshot, or restore without --instant."
            );
    }
}
