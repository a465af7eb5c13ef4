using System.Collections;
using Holdfast.Vault.SnapshotCaching;

namespace Holdfast.Vault.Snapshots;

/// <summary>Snapshots, ordered by time and then by ID. A cached one is parsed at its first use. Thread safe.</summary>
public sealed class SnapshotList : IReadOnlyList<Snapshot>
{
    private readonly List<SnapshotBlock> _blocks;

    // For each snapshot, its block's number times the capacity of a block, plus its slot.
    private readonly int[] _positions;

    internal SnapshotList(List<SnapshotBlock> blocks)
        : this(blocks, new int[blocks.Sum(block => block.LiveCount)])
    {
        var (times, count) = (new ulong[Count], 0);
        for (var number = 0; number < blocks.Count; number++)
        {
            var headers = blocks[number].Headers;
            for (var slot = 0; slot < headers.Length; slot++)
            {
                if (!blocks[number].IsLive(slot))
                    continue;
                times[count] = (ulong)headers[slot].UtcTicks;
                _positions[count++] = (number * SnapshotBlock.Capacity) + slot;
            }
        }

        Array.Sort(times, _positions);
        for (int start = 0, end = 1; start < count; start = end++)
        {
            while (end < count && times[end] == times[start])
                end++;
            if (end - start > 1)
                _positions.AsSpan(start..end).Sort((one, other) => HeaderOf(one).Id.CompareTo(HeaderOf(other).Id));
        }
    }

    private SnapshotList(List<SnapshotBlock> blocks, int[] positions) => (_blocks, _positions) = (blocks, positions);

    public int Count => _positions.Length;

    public Snapshot this[int index] => BlockAt(index)[_positions[index] % SnapshotBlock.Capacity];

    public SnapshotHeader HeaderAt(int index) => HeaderOf(_positions[index]);

    public IEnumerator<Snapshot> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal SnapshotBlock BlockAt(int index) => _blocks[_positions[index] / SnapshotBlock.Capacity];

    /// <summary>Selects snapshots by their index, without parsing them.</summary>
    internal SnapshotList Narrow(Func<int, bool> isKept)
    {
        List<int> kept = [];
        for (var index = 0; index < Count; index++)
        {
            if (isKept(index))
                kept.Add(_positions[index]);
        }

        return new(_blocks, [.. kept]);
    }

    private SnapshotHeader HeaderOf(int position) =>
        _blocks[position / SnapshotBlock.Capacity].Headers[position % SnapshotBlock.Capacity];
}
