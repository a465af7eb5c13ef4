using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Endpoints;

/// <summary>Finds the indexes that a folder brought along when it was moved or mounted elsewhere.</summary>
internal static class SyncHistories
{
    private const int IdLength = 16;

    /// <summary>Lists their sync IDs. It must not run while this process has one of them open, or SQLite loses its lock.</summary>
    public static List<string> List(Descriptor root)
    {
        try
        {
            using var syncs = OwnDirectory.TryOpen(root, $"{OwnDirectory.Top}/{StateDirectory.ParentName}");
            return
            [
                .. (syncs is null ? [] : DirectoryListing.Read(syncs))
                    .Where(id =>
                        id.Length == IdLength && id.All(char.IsAsciiHexDigitLower) && IsAtHome(root, syncs!, id)
                    )
                    .Take(ISyncEndpoint.MaxBatch),
            ];
        }
        catch (LinuxError)
        {
            // Opening the endpoint reports what is wrong with its state.
            return [];
        }
    }

    private static bool IsAtHome(Descriptor root, Descriptor syncs, string id)
    {
        using var state = OwnDirectory.TryOpen(syncs, id);
        return state is not null
            && OwnDirectory.IsOwn(state)
            && FileIndex.PeekHome(state) == StateDirectory.HomeOf(state, root);
    }
}
