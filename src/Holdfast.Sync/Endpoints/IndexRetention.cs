using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Endpoints;

/// <summary>Decides whether an index knows anything that a scan cannot find out again.</summary>
internal static class IndexRetention
{
    // The rules that the index has served. Earlier releases did not record them.
    private const string Key = "rules";
    private const byte Format = 1;
    private const byte OnlyOneWay = 0;
    private const byte AlsoMultiWay = 1;

    /// <summary>Records the rule of the previous session, before the next one replaces it.</summary>
    public static void RecordRules(FileIndex index)
    {
        if (index.State.Sequence == 0)
            index.SetValue(Key, [Format, OnlyOneWay]);
        else if (!WasLastOneWay(index))
            index.SetValue(Key, [Format, AlsoMultiWay]);
    }

    /// <param name="hasReceived">Whether the sync has ever written a file to this tree.</param>
    public static bool CanBeRebuilt(FileIndex index, bool hasReceived) =>
        !IntentJournal.IsPending(index)
        && (index.State.Sequence == 0 || WasAlwaysOneWay(index, hasReceived))
        && !KnowsMountedFiles(index)
        && !HasUnstoredMetadata(index);

    public static bool WasLastOneWay(FileIndex index) => OneWayHistory.IsOneWay(index.GetCursor(OneWayHistory.Key));

    private static bool WasAlwaysOneWay(FileIndex index, bool hasReceived) =>
        WasLastOneWay(index) && (index.GetValue(Key), hasReceived) is ([Format, OnlyOneWay], _) or ([], false);

    // Without their rows, the files of a file system that is not mounted would look deleted.
    private static bool KnowsMountedFiles(FileIndex index) =>
        index.Mounts.Any(mount => index.Page(mount, mount, 0, 1).Count > 0);

    // A sync in the other direction restores the owners and ACLs that this account could not set.
    private static bool HasUnstoredMetadata(FileIndex index)
    {
        var after = SyncPath.Root;
        while (index.Page(SyncPath.Root, after, 0, ISyncEndpoint.MaxBatch) is [.., var last] page)
        {
            if (page.Exists(row => !row.OnDisk.EqualsExceptTime(row.Entry.Metadata)))
                return true;
            after = last.Path;
        }

        return false;
    }
}
