using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Warns of what a sync cannot know about two endpoints that have never met.</summary>
internal static class FirstContact
{
    private const int Search = 1;

    public static void Warn(SessionContext context, Pair<Connection> ends, List<PlanItem> plan)
    {
        if (plan.Count(item => item.KeepsBoth) is > 0 and var conflicts)
            context.Log.Warn(ends.Right.Name, SyncPath.Root, SessionProblems.NoHistory(conflicts));

        // Users of rsync expect the top folder to get the source's permissions.
        var sides =
            context.Options.Rule == SyncRule.MultiWay ? Sides.Both
            : context.Options.Transfer is { Selection.Files: null, Access.Umask: null } ? [Side.Right]
            : [];
        foreach (var side in sides)
        {
            var (own, peer) = (ends[side], ends[side.Other()]);
            if (
                (own.Description.RootMetadata, peer.Description.RootMetadata) is ({ } open, { } closed)
                && AdmitsOthers(open, closed)
            )
                context.Log.Warn(own.Name, SyncPath.Root, SessionProblems.RootAccess(open, peer.Name, closed));
        }
    }

    // The owners, and groups that are an owner's private one, are not compared.
    private static bool AdmitsOthers(EntryMetadata open, EntryMetadata closed) =>
        (PosixAcl.Of(closed).Other & Search) == 0
        && ((PosixAcl.Of(open).Other & Search) != 0 || Admitted(open).Except(Admitted(closed)).Any());

    private static IEnumerable<(bool IsGroup, uint Id)> Admitted(EntryMetadata root)
    {
        var acl = PosixAcl.Of(root);
        var groups = root.Gid == root.Uid ? acl.Groups : acl.Groups.Append(new(root.Gid, acl.Group));
        return acl
            .Users.Where(Enters)
            .Select(user => (false, user.Key))
            .Concat(groups.Where(Enters).Select(group => (true, group.Key)));

        static bool Enters(KeyValuePair<uint, int> entry) => (entry.Value & Search) != 0;
    }
}
