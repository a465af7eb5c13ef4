using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>Reads a stored file by byte ranges, which are best asked for in ascending order.</summary>
internal sealed class FileRanges
{
    private readonly VaultRepository _vault;
    private readonly IReadOnlyList<BlobId> _content;
    private readonly List<long> _starts = [0];
    private readonly Dictionary<int, byte[]> _loaded = [];

    /// <exception cref="HoldfastException"><c>blob.missing</c>.</exception>
    public FileRanges(VaultRepository vault, IReadOnlyList<BlobId> content)
    {
        (_vault, _content) = (vault, content);
        foreach (var id in content)
        {
            if (!vault.TryGetLength(BlobKind.Data, id, out var length))
                throw VaultErrors.BlobMissing(vault.Backend, BlobKind.Data, id);
            _starts.Add(Length + length);
        }
    }

    public long Length => _starts[^1];

    /// <summary>Returns fewer bytes at the end of the file.</summary>
    public async Task<byte[]> ReadAsync(long offset, int count, CancellationToken token)
    {
        var buffer = new byte[Math.Clamp(Length - offset, 0, count)];
        var found = _starts.BinarySearch(offset);
        var number = found < 0 ? ~found - 1 : found;
        foreach (var passed in _loaded.Keys.Where(loaded => loaded < number).ToList())
            _loaded.Remove(passed);
        for (var filled = 0; filled < buffer.Length; number++)
        {
            if (!_loaded.TryGetValue(number, out var blob))
                _loaded[number] = blob = await _vault.LoadAsync(BlobKind.Data, _content[number], token);
            var skipped = (int)(offset + filled - _starts[number]);
            var taken = Math.Min(blob.Length - skipped, buffer.Length - filled);
            Array.Copy(blob, skipped, buffer, filled, taken);
            filled += taken;
        }

        return buffer;
    }

    /// <summary>Returns the chunk that another vault's chunker would cut from an offset on.</summary>
    public async Task<ReadOnlyMemory<byte>> CutAsync(long offset, Chunker chunker, CancellationToken token)
    {
        var data = await ReadAsync(offset, Chunker.MaxBytes, token);
        return chunker.FindCut(data) is > 0 and var length ? data.AsMemory(0, length) : data;
    }
}
