using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Reservations;

/// <summary>The working paths to one disk. Results are those of <see cref="ReservableDisk"/>.</summary>
/// <remarks>
/// Commands bypass device mapper, which undoes a registration when any path fails, and in some kernels sends PREEMPT
/// where PREEMPT AND ABORT was requested.
/// </remarks>
internal sealed class DiskPaths : IDisposable
{
    private readonly List<ReservableDisk> _paths = [];
    private readonly List<string> _skipped = [];

    private DiskPaths() { }

    /// <summary>Gets the paths that are down.</summary>
    public IReadOnlyList<string> Skipped => _skipped;

    /// <summary>Opens the disk that a device is on; null when no path works.</summary>
    public static DiskPaths? Open(string device)
    {
        var disk = new DiskPaths();
        foreach (var (path, isWorking) in DiskTopology.PathsOf(device))
        {
            if (isWorking && ReservableDisk.Open(path) is { } opened)
                disk._paths.Add(opened);
            else
                disk._skipped.Add(path);
        }

        return disk._paths.Count > 0 ? disk : null;
    }

    public DiskReservation? Read() => _paths.Select(path => path.Read()).FirstOrDefault(present => present is not null);

    /// <summary>Counts the paths that respond. They are asked only when there are fewer keys than paths.</summary>
    public int CountWorking(DiskReservation present) =>
        _paths.Count <= Math.Max(1, present.Keys.Count) ? _paths.Count : _paths.Count(path => path.Read() is not null);

    /// <summary>Registers every path that responds; at least one must.</summary>
    public int Register(ReservationKey key)
    {
        var results = _paths.ConvertAll(path => path.Register(key));
        if (!results.Contains(0))
            return results[^1];

        foreach (var (path, result) in _paths.Zip(results).Where(pair => pair.Second != 0))
        {
            if (path.Read() is not null)
            {
                Unregister(key); // Multipath would use this path, and its writes would fail.
                return result;
            }

            _skipped.Add(path.Path);
        }

        return 0;
    }

    /// <summary>Unregisters every path. A conflict is no failure: that path is not registered with this key.</summary>
    public int Unregister(ReservationKey key) =>
        _paths.ConvertAll(path => path.Unregister(key)).Find(code => code != 0 && !ReservableDisk.IsConflict(code));

    public int Reserve(ReservationKey key) => OnAnyPath(path => path.Reserve(key));

    public int PreemptAndAbort(ReservationKey other, ReservationKey key) =>
        OnAnyPath(path => path.PreemptAndAbort(other, key));

    public void Dispose() => _paths.ForEach(path => path.Dispose());

    private int OnAnyPath(Func<ReservableDisk, int> command)
    {
        var result = -1;
        foreach (var path in _paths.Where(path => !_skipped.Contains(path.Path)))
        {
            if ((result = command(path)) == 0)
                break;
        }

        return result;
    }
}
