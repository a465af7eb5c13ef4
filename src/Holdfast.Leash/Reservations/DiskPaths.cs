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

    /// <summary>Gets the paths that are down or refused to register.</summary>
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

    public DiskReservation? Read() =>
        _paths.Select(path => path.Read()).FirstOrDefault(present => present is not null) is { } present
            ? present with { WorkingPaths = _paths.Count }
            : null;

    /// <summary>Registers every path; succeeds when at least one is registered.</summary>
    public int Register(ReservationKey key)
    {
        var results = _paths.ConvertAll(path => path.Register(key));
        _skipped.AddRange(_paths.Where((_, index) => results[index] != 0).Select(path => path.Path));
        return results.Contains(0) ? 0 : results[^1];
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
