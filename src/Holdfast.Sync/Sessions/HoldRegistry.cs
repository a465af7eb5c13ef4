using System.Globalization;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// The held plans of all links, and the operator's decisions. A decision covers the fingerprints of the changes that
/// were shown, each a path with both its versions, so a confirmation never extends to a later change.
/// </summary>
internal sealed class HoldRegistry(SessionContext context)
{
    private const int MaxDecisions = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<Route, HeldPlan> _holds = [];
    private readonly Dictionary<string, (HoldReason Reason, TimeSpan At)> _rejections = [];
    private volatile (HashSet<ulong> Changes, bool IsConfirmed)[] _decisions = [];
    private int _generation;

    /// <summary>Gets a number that grows with every decision.</summary>
    public int Generation => Volatile.Read(ref _generation);

    /// <summary>Gets whether changes were rejected that stay at their source, because the sync is one-way.</summary>
    public bool SkipsRejected { get; private set; }

    public static string IdOf(HashSet<ulong> changes) =>
        changes.Aggregate(0UL, (sum, change) => sum ^ change).ToString("x16", CultureInfo.InvariantCulture);

    public bool IsConfirmed(ulong change) => Find(change) == true;

    public bool IsRejected(ulong change) => Find(change) == false;

    /// <summary>Returns why an endpoint's changes were held, if they were rejected within the window.</summary>
    public HoldReason? RecentRejectionOf(string source)
    {
        lock (_gate)
            return
                _rejections.TryGetValue(source, out var last) && context.Now - last.At <= context.Options.Brake.Window
                ? last.Reason
                : null;
    }

    public SyncHold? HoldOf(Route route)
    {
        lock (_gate)
            return _holds.GetValueOrDefault(route)?.Hold;
    }

    /// <param name="deletions">The changes that are deletions, or returns to earlier versions.</param>
    /// <param name="generation">The generation before the plan was made. A plan that missed a decision is not shown.</param>
    public void Hold(Route route, SyncHold hold, HashSet<ulong> changes, IEnumerable<ulong> deletions, int generation)
    {
        lock (_gate)
        {
            if (generation != _generation)
                return;
            if (_holds.TryGetValue(route, out var shown))
            {
                // On a busy tree, an ID that followed every change could never be confirmed.
                var common = changes.Count(shown.Changes.Contains);
                var different = changes.Count + shown.Changes.Count - 2 * common;
                if (shown.Hold.Reason == hold.Reason && different * 10 <= shown.Changes.Count)
                {
                    _holds[route] = shown with
                    {
                        LaterDeletions = [.. deletions.Where(d => !shown.Changes.Contains(d))],
                    };
                    return;
                }

                hold = hold with { Since = shown.Hold.Since };
            }

            _holds[route] = new(hold, changes, []);
        }
    }

    /// <summary>Returns false if the plan missed a decision, which may have rejected it.</summary>
    public bool TryRelease(Route route, int generation)
    {
        lock (_gate)
        {
            if (generation != _generation)
                return false;
            _holds.Remove(route);
            return true;
        }
    }

    public bool Decide(string id, bool confirm)
    {
        lock (_gate)
        {
            var matches = _holds.Where(held => held.Value.Hold.Id == id).ToList();
            if (matches.Count == 0)
                return false;
            if (!confirm && matches[0].Value.Hold.Reason is HoldReason.ReplacedRoot or HoldReason.AccessChange)
                return false;

            var (hold, changes, _) = matches[0].Value;
            if (confirm)
                _rejections.Remove(hold.Source);
            else
            {
                _rejections[hold.Source] = (hold.Reason, context.Now);
                SkipsRejected = context.Options.Rule != SyncRule.MultiWay;
                changes.UnionWith(matches.SelectMany(held => held.Value.LaterDeletions));
            }

            _decisions = [(changes, confirm), .. _decisions.Take(MaxDecisions - 1)];
            foreach (var (route, _) in matches)
            {
                _holds.Remove(route);
                route.Slots.Left.Losses.Clear();
                route.Slots.Right.Losses.Clear();
                route.CountDecision();
            }

            _generation++;
        }

        context.Changed.Set();
        return true;
    }

    private bool? Find(ulong change)
    {
        foreach (var (changes, isConfirmed) in _decisions)
        {
            if (changes.Contains(change))
                return isConfirmed;
        }

        return null;
    }

    /// <param name="LaterDeletions">Those that joined the plan after it was shown. A rejection covers them too.</param>
    private sealed record HeldPlan(SyncHold Hold, HashSet<ulong> Changes, List<ulong> LaterDeletions);
}
