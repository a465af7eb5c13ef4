using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Holdfast.Sync.Deltas;

/// <summary>
/// A 128-bit chunk hash: AES-GMAC under a key that is random for each signature, so that no file can be prepared to
/// collide. It is several times as fast as SHA-256, which still verifies the whole file.
/// </summary>
/// <remarks>The key is no secret and nothing is encrypted, so the fixed nonce is harmless.</remarks>
internal sealed class ChunkHasher(ReadOnlySpan<byte> key) : IDisposable
{
    public const int KeyLength = 16;
    public const int HashLength = 16;

    private readonly AesGcm _gmac = new(key, HashLength);
    private readonly byte[] _nonce = new byte[12];

    public UInt128 Hash(ReadOnlySpan<byte> chunk)
    {
        Span<byte> tag = stackalloc byte[HashLength];
        _gmac.Encrypt(_nonce, [], [], tag, chunk);
        return BinaryPrimitives.ReadUInt128LittleEndian(tag);
    }

    public void Dispose() => _gmac.Dispose();
}
