using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>Recognizes roots that are the same directory or contain each other, also through bind mounts.</summary>
public static class RootOverlap
{
    /// <exception cref="HoldfastException">Two of the roots overlap.</exception>
    public static void Check(IReadOnlyList<string> names, IReadOnlyList<EndpointDescription> descriptions)
    {
        for (var i = 0; i < descriptions.Count; i++)
        {
            for (var j = 0; j < i; j++)
            {
                if (Contains(descriptions[i], descriptions[j]) || Contains(descriptions[j], descriptions[i]))
                    throw SyncErrors.Overlap(names[j], names[i]);
            }
        }
    }

    // Equal paths alone prove nothing: containers share a machine ID but not their mounts.
    private static bool Contains(EndpointDescription outer, EndpointDescription inner) =>
        outer.Lineage.Count > 0
        && inner.Lineage.Contains(outer.Lineage[0])
        && (outer.Exists || (inner.Root + "/").StartsWith(outer.Root + "/", StringComparison.Ordinal));
}
