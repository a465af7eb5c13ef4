using Holdfast.Sync.Model;

namespace Holdfast.Sync.Versions;

/// <summary>A kept file, and the space that removing it frees.</summary>
internal sealed record StoredVersion(VersionSlot Slot, SyncPath Path, bool WasDeleted, long Bytes);

/// <summary>Decides which kept versions make room.</summary>
internal static class VersionEviction
{
    /// <summary>
    /// The order is: what alone exceeds the limit, because it cannot stay in any case; then the oldest; and last the
    /// only remaining copies of deleted files.
    /// </summary>
    /// <param name="versions">The oldest first.</param>
    public static List<(StoredVersion Version, bool IsLastCopy)> Choose(
        List<StoredVersion> versions,
        long limit,
        long excess
    )
    {
        var newest = versions.AsEnumerable().Reverse().DistinctBy(version => version.Path).ToHashSet();
        var ordered = versions
            .Where(version => version.Bytes > 0)
            .Select(version => (Version: version, IsLastCopy: version.WasDeleted && newest.Contains(version)))
            .OrderBy(one => (one.Version.Bytes <= limit, one.IsLastCopy));
        List<(StoredVersion, bool)> chosen = [];
        foreach (var one in ordered.TakeWhile(_ => excess > 0))
        {
            chosen.Add(one);
            excess -= one.Version.Bytes;
        }

        return chosen;
    }
}
