using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Workers.Jobs;

/// <summary>Tells of what a program says of its progress how fast it is, and how long it will take yet: since it began with what it is at.</summary>
internal sealed class ProgressRate(TimeProvider time)
{
    private (long Done, long At)? _first;
    private long _last;

    public WorkerMessage.Progress Of(long done, long? total, string? path)
    {
        if (_first is null || done < _last) _first = (done, time.GetTimestamp()); // Less than before: it has begun with the next thing.
        _last = done;
        var elapsed = time.GetElapsedTime(_first.Value.At).TotalSeconds;
        double? rate = elapsed > 0 && done > _first.Value.Done ? (done - _first.Value.Done) / elapsed : null;
        return new(done, total, rate, rate > 0 && total >= done ? (total - done) / rate : null, path);
    }
}
