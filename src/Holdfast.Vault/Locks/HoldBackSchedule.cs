namespace Holdfast.Vault.Locks;

/// <summary>
/// Decides when a process that waits for a brief lock holds new jobs back. It does so for a few seconds, and again,
/// for longer, only once the jobs that outlasted those seconds have ended. So a long backup delays others only once.
/// </summary>
internal sealed class HoldBackSchedule
{
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private TimeSpan _length = TimeSpan.FromSeconds(5);
    private TimeSpan? _until;
    private HashSet<(string Host, int Pid)> _outlasting = [];

    public bool ShouldHoldBack(IEnumerable<LockRecord> blockers, TimeSpan elapsed)
    {
        if (elapsed < _until)
            return true;
        var jobs = blockers.Where(one => one.Kind == LockKind.Shared).Select(one => (one.Hostname, one.Pid)).ToList();
        if (_until is not null)
        {
            (_until, _outlasting) = (null, [.. jobs]);
            _length = _length * 2 < Longest ? _length * 2 : Longest;
        }
        else if (jobs.Count > 0 && !_outlasting.Overlaps(jobs))
        {
            _until = elapsed + _length;
        }

        return _until is not null;
    }
}
