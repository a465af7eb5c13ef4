namespace Holdfast.Volumes.Server;

/// <summary>Makes the records of concurrent changes durable with one commit of the journal.</summary>
internal sealed class GroupCommit
{
    private readonly Lock _recording = new();
    private readonly Lock _committing = new();
    private Seat? _lastRecorded;
    private long _recorded;
    private long _committed;

    public void Record(Seat seat, int slot, ChangeRecord record)
    {
        lock (_recording)
        {
            seat.Save(slot, record);
            (_lastRecorded, _recorded) = (seat, _recorded + 1);
        }
    }

    /// <summary>Returns when everything that was recorded before the call is durable.</summary>
    public void Commit()
    {
        var needed = Latest().Count;
        lock (_committing)
        {
            if (needed <= _committed)
                return;

            // The journal is ordered, so the commit of the latest record covers all earlier ones.
            var (seat, count) = Latest();
            seat!.Commit();
            _committed = count;
        }
    }

    private (Seat? Seat, long Count) Latest()
    {
        lock (_recording)
            return (_lastRecorded, _recorded);
    }
}
