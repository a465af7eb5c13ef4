using System.Collections;
using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Pruning;

/// <summary>The blobs that snapshots need, in about ten bytes each. Add all before the first lookup.</summary>
/// <remarks>It stores the first 64 bits of each ID. An unused blob that shares them with a used one is kept.</remarks>
internal sealed class UsedBlobs
{
    // Many small arrays grow without a peak in memory, and are sorted within the processor's cache.
    private const int ShardBits = 12;

    private readonly Shard?[] _shards = new Shard?[2 << ShardBits];

    public void Add(BlobKind kind, BlobId id) => (_shards[ShardOf(kind, id)] ??= new(kind)).Add(id.Prefix);

    /// <summary>Returns whether a blob is used, and records that the vault has it.</summary>
    public bool MarkFound(BlobKind kind, BlobId id) => _shards[ShardOf(kind, id)]?.MarkFound(id.Prefix) == true;

    public void ClearFound() => Array.ForEach(_shards, shard => shard?.Found.SetAll(false));

    public IEnumerable<(BlobKind Kind, ulong Prefix)> NotFound() =>
        _shards.SelectMany(shard => shard?.NotFound() ?? []);

    private static int ShardOf(BlobKind kind, BlobId id) =>
        ((int)(id.Prefix >> (64 - ShardBits)) << 1) | (kind == BlobKind.Tree ? 1 : 0);

    private sealed class Shard(BlobKind kind)
    {
        private readonly List<ulong> _keys = [];

        public BitArray Found => field ??= new(Compact());

        public void Add(ulong key)
        {
            if (_keys.Count == _keys.Capacity && Compact() >= _keys.Capacity * 3 / 4)
                _keys.Capacity = 16 + (_keys.Capacity * 3 / 2);
            _keys.Add(key);
        }

        public bool MarkFound(ulong key)
        {
            var found = Found;
            var at = _keys.BinarySearch(key);
            if (at >= 0)
                found[at] = true;
            return at >= 0;
        }

        public IEnumerable<(BlobKind, ulong)> NotFound() =>
            Found.HasAllSet() ? [] : _keys.Where((_, at) => !Found[at]).Select(key => (kind, key));

        /// <summary>Sorts the keys, drops repeated ones, and returns their number.</summary>
        private int Compact()
        {
            var keys = CollectionsMarshal.AsSpan(_keys);
            keys.Sort();
            var count = 0;
            foreach (var key in keys)
            {
                if (count == 0 || keys[count - 1] != key)
                    keys[count++] = key;
            }

            CollectionsMarshal.SetCount(_keys, count);
            return count;
        }
    }
}
