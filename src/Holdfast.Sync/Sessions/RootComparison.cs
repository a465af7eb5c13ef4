using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Tells unrelated data in an endpoint's place from a copy, or from a folder that lost its index.</summary>
internal static class RootComparison
{
    // Fewer files of the same name and other content are more likely edits than a coincidence.
    private const int MinDifferent = 10;

    /// <summary>
    /// Whether less than half of the smaller tree is common to both. It reads both indexes in full. Call it after a
    /// plan, which has computed the hashes.
    /// </summary>
    public static async Task<bool> AreUnrelatedAsync(Pair<Connection> ends, CancellationToken cancellationToken)
    {
        if (ends.Left.State.Files == 0 || ends.Right.State.Files == 0)
            return false;

        long left = 0,
            right = 0,
            common = 0,
            different = 0;
        var sequences = new Pair<long>(ends.Left.State.Sequence, ends.Right.State.Sequence);
        await foreach (var batch in JournalMerge.ReadAsync(ends, default, sequences, cancellationToken))
        {
            foreach (var (a, b) in batch.Select(candidate => candidate.Entries))
            {
                left += IsFile(a) ? 1 : 0;
                right += IsFile(b) ? 1 : 0;
                if (a is null || b is null || !(IsFile(a) || IsFile(b)))
                    continue;

                // A tombstone shows that the other side had the file once.
                if (a.Exists && b.Exists && Reconciler.HaveSameContent(a, b) == false)
                    different++;
                else
                    common++;
            }
        }

        return (common + (different < MinDifferent ? different : 0)) * 2 < Math.Min(left, right);
    }

    private static bool IsFile(SyncEntry? entry) => entry?.Kind is EntryKind.File or EntryKind.Symlink;
}
