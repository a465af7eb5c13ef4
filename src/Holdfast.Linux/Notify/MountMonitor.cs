using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>Detects changes of the mounts above and beneath a directory.</summary>
public sealed unsafe class MountMonitor(string directory) : IDisposable
{
    private const short Priority = 2; // POLLPRI

    private int _table = LibC.open("/proc/self/mountinfo", LibC.ReadOnly | LibC.CloseOnExec);
    private string _path = "";
    private List<MountedFileSystem> _known = [];

    /// <summary>Takes the current mounts as the ones to compare with.</summary>
    public void Reset()
    {
        _path = MountTable.RealPath(directory);
        _known = Relevant();
    }

    /// <param name="anyChanged">Whether any mount of the namespace has changed since the last call.</param>
    public bool HasChanged(out bool anyChanged)
    {
        var entry = new LibC.PollEntry { Descriptor = _table, Events = Priority };
        anyChanged = LibC.poll(&entry, 1, 0) != 0;
        return anyChanged && !Relevant().SequenceEqual(_known);
    }

    public void Dispose()
    {
        if (_table >= 0)
            _ = LibC.close(_table);
        _table = -1;
    }

    private static bool Contains(string outer, string inner) =>
        $"{inner}/".StartsWith($"{outer.TrimEnd('/')}/", StringComparison.Ordinal);

    private List<MountedFileSystem> Relevant() =>
        _table < 0
            ? []
            : [.. MountTable.Read().Where(mount => Contains(mount.Target, _path) || Contains(_path, mount.Target))];
}
