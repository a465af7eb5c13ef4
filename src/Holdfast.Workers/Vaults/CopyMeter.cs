using Holdfast.Protection.Backups;
using Holdfast.Vault.Copying;

namespace Holdfast.Workers.Vaults;

/// <summary>Takes the progress of a copy, for whoever looks now and then. What is left is told of the snapshot at work: what the next ones need is known when their turn comes.</summary>
/// <param name="snapshots">How many are to be copied.</param>
/// <param name="time">The clock.</param>
internal sealed class CopyMeter(int snapshots, TimeProvider time) : IProgress<CopyProgress>
{
    private readonly Lock _lock = new();
    private CopyProgress _last = new(0, 0, 0);
    private long _began = time.GetTimestamp();

    public void Report(CopyProgress value)
    {
        lock (_lock)
        {
            if (value.Snapshots != _last.Snapshots) _began = time.GetTimestamp();
            // Several threads tell; the furthest counts.
            if (value.Snapshots != _last.Snapshots || value.Done >= _last.Done) _last = value;
        }
    }

    public BackupProgress Read()
    {
        lock (_lock)
        {
            return new()
            {
                Elapsed = time.GetElapsedTime(_began), FilesDone = _last.Snapshots, TotalFiles = snapshots, BytesDone = _last.Done, TotalBytes = _last.Total, TotalsAreKnown = _last.Total > 0,
                CurrentPath = $"snapshot {Math.Min(_last.Snapshots + 1, snapshots)} of {snapshots}",
            };
        }
    }
}
