using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>Visits what a backup would save, without reading any file.</summary>
/// <param name="onFile">Takes each entry other than a directory.</param>
internal sealed class SourceWalk(SourceFilter filter, Action<FileStat> onFile, CancellationToken stop)
{
    /// <summary>Gets what takes the recorded path of each entry, before the filter does.</summary>
    public Action<string>? OnPath { get; init; }

    /// <summary>Gets whether an entry could not be examined.</summary>
    public bool HasErrors { get; private set; }

    /// <summary>Gets the first path to which access was denied.</summary>
    public string? Denied { get; private set; }

    /// <summary>Returns early if it is cancelled.</summary>
    public void Run(BackupSource source) =>
        Visit(LinuxPath.Of(source.ReadFrom), PathParts.Clean(source.Path), null, isOnSource: true);

    private void Visit(LinuxPath path, string recorded, ulong? device, bool isOnSource)
    {
        OnPath?.Invoke(recorded);
        if (filter.LeavesOut(recorded))
            return;
        try
        {
            var stat = FileStat.Of(path);
            if (filter.LeavesOut(stat, device, isOnSource))
                return;
            device = filter.SourceDeviceIn(stat, device) ?? stat.Device;
            if (stat.Type != NodeType.Directory)
                onFile(stat);
            else if (!filter.IfPresent.Any(tag => tag.Marks(path)))
            {
                foreach (var name in DirectoryListing.Read(path).TakeWhile(_ => !stop.IsCancellationRequested))
                    Visit(path.Child(name), SnapshotPaths.Join(recorded, name), device, stat.Device == device);
            }
        }
        catch (LinuxError error)
        {
            HasErrors = true;
            if (error.Number == LinuxError.AccessDenied)
                Denied ??= recorded;
        }
    }
}
