using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>What one endpoint has lost recently, so that the brake notices changes that trickle in.</summary>
internal sealed class LossWindow(SessionContext context)
{
    private readonly Lock _gate = new();
    private Losses _losses;
    private TimeSpan _start;

    /// <param name="mayExpire">False while a plan is held: time alone must not release it.</param>
    public Losses Read(bool mayExpire)
    {
        lock (_gate)
        {
            if (mayExpire && context.Now - _start > context.Options.Brake.Window)
                _losses = default;
            return _losses;
        }
    }

    public void Add(Loss loss)
    {
        lock (_gate)
        {
            if (_losses.Total == 0)
                _start = context.Now;
            _losses = _losses.Add(loss);
        }
    }

    /// <summary>A new file offsets a deletion, so that short-lived files never add up.</summary>
    public void AddCreation()
    {
        lock (_gate)
            _losses = _losses with { Deleted = Math.Max(0, _losses.Deleted - 1) };
    }

    public void Clear()
    {
        lock (_gate)
            _losses = default;
    }
}
