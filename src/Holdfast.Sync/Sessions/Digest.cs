using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Sync.Sessions;

/// <summary>64-bit digests that are the same in every process.</summary>
internal static class Digest
{
    public static ulong Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes, hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }

    public static ulong Of(string text) => Of(Encoding.UTF8.GetBytes(text));
}
