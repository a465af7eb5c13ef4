using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Keeps a top folder that receives files as private as the one that sends them.</summary>
internal sealed class TopFolders(SessionContext context, Pair<Connection> ends)
{
    private const int Search = 1;

    /// <summary>Returns the side that is more open than its peer, or null.</summary>
    /// <param name="includesMultiWay">Once a multi-way sync runs, either side may be opened on purpose.</param>
    public Side? FindOpen(bool includesMultiWay)
    {
        Side[] receivers =
            context.Options.Rule == SyncRule.MultiWay ? (includesMultiWay ? [Side.Right, Side.Left] : [])
            : context.Options.Transfer is null or { Selection.Files: null, Access.Umask: null } ? [Side.Right]
            : [];
        return receivers.Cast<Side?>().FirstOrDefault(side => IsOpen(side!.Value));
    }

    /// <summary>Only a file system that stores no permissions leaves the folder open, with a warning.</summary>
    /// <exception cref="HoldfastException">Code <c>sync.root-permissions</c>.</exception>
    public async Task RestrictAsync(Side side, CancellationToken cancellationToken)
    {
        var end = ends[side];
        var isShared = (end.Root!.Mode & (uint)UnixFileMode.StickyBit) != 0 || end.Description.Root == "/";
        if (!isShared)
        {
            await end.Endpoint.RestrictRootAsync(WantedAt(side), cancellationToken);
            var description = await end.Endpoint.DescribeAsync(cancellationToken);
            end.Root = await end.Endpoint.ReadRootAsync(description, cancellationToken);
        }

        if (!IsOpen(side))
            context.Log.Warn(
                end.Name,
                SyncPath.Root,
                SessionProblems.RootRestricted(end.Root!, ends[side.Other()].Name)
            );
        else if (isShared || end.Description.DiskId != 0)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.root-permissions",
                $"{end.Name} is open to more accounts than {ends[side.Other()].Name}, and "
                    + (isShared ? "is shared by them." : $"{end.Description.Account} cannot restrict it."),
                "Sync into a directory of its own, or give both top folders the same permissions."
            );
        else
            Warn(side);
    }

    public void Warn(Side side) =>
        context.Log.Warn(
            ends[side].Name,
            SyncPath.Root,
            SessionProblems.RootAccess(ends[side].Root!, ends[side.Other()].Name, ends[side.Other()].Root!)
        );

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

    private bool IsOpen(Side side) =>
        ends[side].Root is { } own && ends[side.Other()].Root is not null && AdmitsOthers(own, WantedAt(side));

    private EntryMetadata WantedAt(Side side) =>
        context.Options.Transfer?.Access.Apply(ends[side.Other()].Root!, EntryKind.Directory, ends[side].Root, null)
        ?? ends[side.Other()].Root!;
}
