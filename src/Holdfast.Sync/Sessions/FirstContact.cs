using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Warns of what a multi-way sync cannot know about two endpoints that have never met.</summary>
internal static class FirstContact
{
    public static void Warn(SessionContext context, Pair<Connection> ends, List<PlanItem> plan)
    {
        if (context.Options.Rule != SyncRule.MultiWay)
            return;
        if (plan.Count(item => item.KeepsBoth) is > 0 and var conflicts)
            context.Log.Warn(ends.Right.Name, SyncPath.Root, SessionProblems.NoHistory(conflicts));

        foreach (var side in Sides.Both)
        {
            var (own, peer) = (ends[side], ends[side.Other()]);
            if (
                (own.Description.RootMetadata, peer.Description.RootMetadata) is ({ } open, { } closed)
                && AdmitsEverybody(open)
                && !AdmitsEverybody(closed)
            )
                context.Log.Warn(own.Name, SyncPath.Root, SessionProblems.RootAccess(open, peer.Name, closed));
        }
    }

    private static bool AdmitsEverybody(EntryMetadata root) => (PosixAcl.Of(root).Other & 1) != 0;
}
