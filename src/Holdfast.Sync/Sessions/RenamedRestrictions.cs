using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// Lets a change of permissions follow a file or directory that the other side has renamed meanwhile. To the reconciler,
/// the new name is an unrelated path that still has the old permissions.
/// </summary>
/// <param name="target">The side that changed the permissions, and is about to get the new names.</param>
internal sealed class RenamedRestrictions(SessionContext context, Pair<Connection> ends, Side target)
{
    /// <summary>Call it after renames have been matched.</summary>
    public async Task ApplyAsync(List<PlanItem> plan, CancellationToken cancellationToken)
    {
        var paths = plan.Where(item => item.Target != target && item.RevivesAccessChange)
            .Select(item => item.Path)
            .ToList();
        var created =
            paths.Count == 0
                ? []
                : plan.FindAll(item => item.Target == target && item is { Verdict: Verdict.Put, TargetExists: false });
        if (created.Count == 0)
            return;

        // A file that was also edited cannot be recognized.
        var changed = await ends[target].HashAsync(paths, cancellationToken);
        foreach (var entry in changed)
            context.Log.Warn(ends[target].Name, entry.Path, SessionProblems.AccessChangedWhileRemoved);

        var renames = created
            .Where(item => item.MovedFrom is not null)
            .Select(item => (From: item.MovedFrom!.Path, To: item))
            .ToList();
        var byHash = changed.Where(entry => entry is { Size: > 0, Hash: not null }).ToLookup(entry => entry.Hash);
        var sizes = byHash.Select(same => same.First().Size).ToHashSet();
        var files = created.FindAll(item => item.Kind == EntryKind.File && sizes.Contains(item.Size));
        foreach (
            var (item, entry) in files.Zip(
                await ends[target.Other()].HashAsync(files.Select(item => item.Path), cancellationToken)
            )
        )
        {
            foreach (var origin in byHash[entry.Hash])
            {
                Limit(item, origin);
                renames.Add((origin.Path, item));
            }
        }

        var oldDirectories = changed
            .Where(entry => entry.Kind == EntryKind.Directory)
            .ToDictionary(entry => entry.Path);
        var newDirectories = created.Where(item => item.Kind == EntryKind.Directory).ToDictionary(item => item.Path);
        foreach (
            var (from, to) in renames
                .SelectMany(rename => rename.From.Ancestors().Zip(rename.To.Path.Ancestors()))
                .Distinct()
        )
        {
            if (oldDirectories.TryGetValue(from, out var origin) && newDirectories.TryGetValue(to, out var item))
                Limit(item, origin);
        }
    }

    private static void Limit(PlanItem item, SyncEntry origin) =>
        item.AccessLimit = item.AccessLimit is { } earlier
            ? AccessIntersection.Of(earlier, origin.Metadata, origin.Kind) ?? earlier
            : origin.Metadata;
}
