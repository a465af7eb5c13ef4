using System.Runtime.CompilerServices;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Merges two change journals into batches, in path order.</summary>
internal static class JournalMerge
{
    /// <param name="from">The sequence numbers that are already reconciled.</param>
    /// <param name="to">The current ones. A journal without news is not read.</param>
    public static async IAsyncEnumerable<List<Candidate>> ReadAsync(
        Pair<Connection> ends,
        Pair<long> from,
        Pair<long> to,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await using var left = Read(Side.Left).GetAsyncEnumerator(cancellationToken);
        await using var right = Read(Side.Right).GetAsyncEnumerator(cancellationToken);
        var (hasLeft, hasRight) = (await left.MoveNextAsync(), await right.MoveNextAsync());
        var batch = new List<Candidate>();
        while (hasLeft || hasRight)
        {
            var order =
                !hasLeft ? 1
                : !hasRight ? -1
                : left.Current.Path.CompareTo(right.Current.Path);
            var entries = new Pair<SyncEntry?>(order <= 0 ? left.Current : null, order >= 0 ? right.Current : null);
            var path = (entries.Left ?? entries.Right)!.Path;
            if (path.IsRoot)
                throw SyncErrors.InvalidData("a change journal lists the root");
            batch.Add(new(path, entries));
            if (order <= 0)
                hasLeft = await left.MoveNextAsync();
            if (order >= 0)
                hasRight = await right.MoveNextAsync();
            if (batch.Count == ISyncEndpoint.MaxBatch || !(hasLeft || hasRight))
            {
                yield return batch;
                batch = [];
            }
        }

        IAsyncEnumerable<SyncEntry> Read(Side side) =>
            to[side] > from[side]
                ? ends[side].Endpoint.ReadChangesAsync(from[side], cancellationToken).SelectMany(entries => entries)
                : AsyncEnumerable.Empty<SyncEntry>();
    }
}
