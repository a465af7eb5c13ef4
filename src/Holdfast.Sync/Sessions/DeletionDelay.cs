using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// Postpones a monitor's deletions while more keep coming, so that the brake sees them together. A return to an earlier
/// version is treated as the deletion of the newer one.
/// </summary>
internal sealed class DeletionDelay(SessionContext context)
{
    private const int MaxDelays = 15;

    private TimeSpan _first;

    public HashSet<SyncPath> Paths { get; private set; } = [];

    /// <summary>Gets when the postponed deletions are applied, if there are any.</summary>
    public TimeSpan? Due { get; private set; }

    /// <summary>Removes the items that have to wait from the plan, and returns them.</summary>
    public List<PlanItem> Postpone(List<PlanItem> plan)
    {
        var (now, delay) = (context.Now, context.Options.Brake.DeletionDelay);
        var deletions = context.Mode == SessionMode.Watch ? plan.FindAll(IsDeletion) : [];
        if (Due is null)
            _first = now;
        if (deletions.Exists(item => !Paths.Contains(item.Path)))
            Due = TimeSpan.FromTicks(Math.Min((now + delay).Ticks, (_first + delay * MaxDelays).Ticks));

        if (deletions.Count == 0 || now >= Due)
        {
            (Paths, Due) = ([], null);
            return [];
        }

        plan.RemoveAll(IsDeletion);
        Paths = [.. deletions.Select(item => item.Path)];
        return deletions;
    }

    // A later plan would not know that the symlink was renamed.
    private static bool IsDeletion(PlanItem item) =>
        item is { Phase: Phase.Delete or Phase.ReplaceDirectory, IsRenamedSymlink: false } or { Loss: Loss.Reverted };
}
