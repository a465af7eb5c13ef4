using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Endpoints;

/// <summary>Finds the indexes that a folder brought along when it was moved or mounted elsewhere.</summary>
internal static class SyncHistories
{
    private const int IdLength = 16;

    /// <summary>Whether an ID is that of a sync without a name.</summary>
    public static bool IsDerived(string syncId) => syncId.Length == IdLength && syncId.All(char.IsAsciiHexDigitLower);

    /// <summary>It must not run while this process has one of them open, or SQLite loses its lock.</summary>
    public static List<(string SyncId, ReplicaId Replica)> List(Descriptor root)
    {
        try
        {
            using var syncs = OwnDirectory.TryOpen(root, $"{OwnDirectory.Top}/{StateDirectory.ParentName}");
            return
            [
                .. (syncs is null ? [] : DirectoryListing.Read(syncs))
                    .Where(IsDerived)
                    .Select(id => (Id: id, Replica: FindReplicaAtHome(root, syncs!, id)))
                    .Where(found => found.Replica is not null)
                    .Select(found => (found.Id, found.Replica!.Value))
                    .Take(ISyncEndpoint.MaxBatch),
            ];
        }
        catch (LinuxError)
        {
            // Opening the endpoint reports what is wrong with its state.
            return [];
        }
    }

    private static ReplicaId? FindReplicaAtHome(Descriptor root, Descriptor syncs, string id)
    {
        using var state = OwnDirectory.TryOpen(syncs, id);
        return
            state is not null
            && OwnDirectory.IsOwn(state)
            && FileIndex.PeekHome(state) == StateDirectory.HomeOf(state, root)
            ? FileIndex.PeekReplica(state)
            : null;
    }
}
