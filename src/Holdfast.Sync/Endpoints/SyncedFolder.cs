using Holdfast.Protection.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>A directory that has the state of syncs, as other commands see it.</summary>
/// <param name="Names">Those of a cluster. The syncs of <c>sync run</c> have none.</param>
/// <param name="IsInUse">Whether a sync has its index open, which a paused one has too.</param>
public sealed record SyncedFolder(IReadOnlyList<string> Names, bool IsInUse)
{
    public const string StateName = OwnDirectory.Top;

    /// <summary>Returns null if the directory has no such state, or this account cannot read it.</summary>
    public static SyncedFolder? Find(string directory)
    {
        try
        {
            using var root = Descriptor.OpenToRead(LinuxPath.Of(directory), directory: true);
            using var states = OwnDirectory.TryOpen(root, $"{StateName}/{StateDirectory.ParentName}");
            var ids = (states is null ? [] : DirectoryListing.Read(states)).FindAll(id => !id.StartsWith('.'));
            return ids.Count == 0
                ? null
                : new(
                    ids.FindAll(id => !SyncHistories.IsDerived(id)),
                    ids.Exists(id => StateDirectory.IsOpenIn(root, id))
                );
        }
        catch (LinuxError)
        {
            return null;
        }
    }
}
