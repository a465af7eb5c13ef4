using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

/// <summary>Messages and stored records are little-endian structures without padding.</summary>
internal static class Wire
{
    public const int MaxData = 1 << 20;

    public static byte[] Bytes<T>(in T value)
        where T : unmanaged => MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value)).ToArray();

    public static T Read<T>(ReadOnlySpan<byte> bytes)
        where T : unmanaged =>
        bytes.Length == Unsafe.SizeOf<T>()
            ? MemoryMarshal.Read<T>(bytes)
            : throw new InvalidDataException($"A {typeof(T).Name} cannot have {bytes.Length} bytes.");
}
