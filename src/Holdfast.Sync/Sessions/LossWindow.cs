using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>What one endpoint has lost recently, so that the brake notices changes that trickle in.</summary>
internal sealed class LossWindow(SessionContext context)
{
    private readonly Lock _gate = new();
    private Losses _losses;
    private long _youngDeletions;
    private TimeSpan _start;

    public Losses Read()
    {
        lock (_gate)
        {
            if (context.Now - _start > context.Options.Brake.Window)
                Clear();
            return _losses;
        }
    }

    /// <param name="isYoung">Whether the lost file was modified within the window.</param>
    public void Add(Loss loss, bool isYoung)
    {
        // A file that is still being written is overwritten many times, and loses nothing.
        if (isYoung && loss is not (Loss.Deleted or Loss.Reverted))
            return;
        lock (_gate)
        {
            if (_losses.Total == 0)
                _start = context.Now;
            _losses = _losses.Add(loss);
            _youngDeletions += isYoung && loss == Loss.Deleted ? 1 : 0;
        }
    }

    /// <summary>
    /// A new file cancels the deletion of a young one, so that short-lived files never add up. With the deletion of an
    /// old one, it counts as an overwrite: ransomware gives the files that it encrypts new names.
    /// </summary>
    public void AddCreation()
    {
        lock (_gate)
        {
            if (_losses.Deleted == 0)
                return;
            _losses = _losses with { Deleted = _losses.Deleted - 1 };
            if (_youngDeletions > 0)
                _youngDeletions--;
            else
                _losses = _losses.Add(Loss.Overwritten);
        }
    }

    public void Clear()
    {
        lock (_gate)
            (_losses, _youngDeletions) = (default, 0);
    }
}
