using System.Collections;
using Holdfast.Vault.SnapshotCaching;

namespace Holdfast.Vault.Snapshots;

/// <summary>Snapshots, ordered by time and then by ID. A cached one is parsed at its first use. Thread safe.</summary>
public sealed class SnapshotList : IReadOnlyList<Snapshot>
{
    private readonly List<SnapshotBlock> _blocks;

    // For each snapshot, its block's number times the capacity of a block, plus its slot.
    private int[]? _positions;

    internal SnapshotList(List<SnapshotBlock> blocks) =>
        (_blocks, Count) = (blocks, blocks.Sum(block => block.LiveCount));

    private SnapshotList(List<SnapshotBlock> blocks, int[] positions) =>
        (_blocks, _positions, Count) = (blocks, positions, positions.Length);

    public int Count { get; }

    // Sorted at the first use, because a backup needs only the snapshots of its host.
    private int[] Positions => _positions ?? LazyInitializer.EnsureInitialized(ref _positions, Sort);

    public Snapshot this[int index] => BlockAt(index)[Positions[index] % SnapshotBlock.Capacity];

    public SnapshotHeader HeaderAt(int index) => HeaderOf(Positions[index]);

    public IEnumerator<Snapshot> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal SnapshotBlock BlockAt(int index) => _blocks[Positions[index] / SnapshotBlock.Capacity];

    /// <summary>Selects snapshots by their index, without parsing them.</summary>
    internal SnapshotList Narrow(Func<int, bool> isKept)
    {
        List<int> kept = [];
        for (var index = 0; index < Count; index++)
        {
            if (isKept(index))
                kept.Add(Positions[index]);
        }

        return new(_blocks, [.. kept]);
    }

    internal SnapshotList OfHosts(IReadOnlyList<string> hosts) =>
        _positions is null
            ? new(_blocks.FindAll(block => hosts.Contains(block.Source.Host)))
            : Narrow(index => hosts.Contains(BlockAt(index).Source.Host));

    private int[] Sort()
    {
        var (positions, times, count) = (new int[Count], new ulong[Count], 0);
        for (var number = 0; number < _blocks.Count; number++)
        {
            var headers = _blocks[number].Headers;
            for (var slot = 0; slot < headers.Length; slot++)
            {
                if (!_blocks[number].IsLive(slot))
                    continue;
                times[count] = (ulong)headers[slot].UtcTicks;
                positions[count++] = (number * SnapshotBlock.Capacity) + slot;
            }
        }

        Array.Sort(times, positions);
        for (int start = 0, end = 1; start < count; start = end++)
        {
            while (end < count && times[end] == times[start])
                end++;
            if (end - start > 1)
                positions.AsSpan(start..end).Sort((one, other) => HeaderOf(one).Id.CompareTo(HeaderOf(other).Id));
        }

        return positions;
    }

    private SnapshotHeader HeaderOf(int position) =>
        _blocks[position / SnapshotBlock.Capacity].Headers[position % SnapshotBlock.Capacity];
}
