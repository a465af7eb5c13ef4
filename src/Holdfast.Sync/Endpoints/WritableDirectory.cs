using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// An open directory whose entries can be changed. A read-only one is writable until this is disposed.
/// </summary>
internal sealed class WritableDirectory : IDisposable
{
    private readonly uint? _mode;

    public WritableDirectory(TreeRoot root, SyncPath path)
    {
        Directory = root.OpenDirectory(path);
        Stat = DiskStat.Of(Directory);
        if (!path.IsRoot && IsReadOnly(Stat.Mode) && Directory.SetMode(Unlocked(Stat.Mode)) == 0)
            _mode = Stat.Mode;
    }

    public Descriptor Directory { get; }

    public DiskStat Stat { get; }

    public static bool IsReadOnly(uint mode) => !Environment.IsPrivilegedProcess && Unlocked(mode) != mode;

    public static uint Unlocked(uint mode) => mode | MetadataApplier.OwnerAccess;

    public Location Locate(SyncPath path) => new(Directory, path.Name);

    public void Dispose()
    {
        if (_mode is { } mode)
            _ = Directory.SetMode(mode);
        Directory.Dispose();
    }
}
