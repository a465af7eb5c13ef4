using Holdfast.Protection.Patterns;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Coverage;

/// <summary>Finds the sources that a restore to <c>/</c> would not return to their original location.</summary>
public static class RelativeSources
{
    /// <summary>Returns the original path of each such source, keyed by its path in the snapshot.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> FindAsync(
        IBlobSource vault,
        Snapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var roots = new SourceRoots(vault, snapshot);
        Dictionary<string, string> found = new(StringComparer.Ordinal);
        var sources = snapshot.Paths.Select(path => PathParts.Clean("/" + path));
        foreach (var source in sources.Except(snapshot.Facts.MissedSources))
        {
            try
            {
                if (await roots.LocateAsync(source, cancellationToken) is { } location && location != source)
                    found[location] = source;
            }
            catch (HoldfastException damaged) when (VaultErrors.IsLoss(damaged))
            {
                // The restore reports a damaged directory if it is selected. Other sources must stay restorable.
            }
        }

        return found;
    }
}
