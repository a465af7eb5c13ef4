using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;

namespace Holdfast.Volumes.Server;

/// <summary>Names in requests. The payload of a request with two has a zero between them.</summary>
internal static class Names
{
    public const int MaxLength = 255;

    /// <summary>Returns a single path component with a final zero. It cannot lead out of its directory.</summary>
    public static byte[] Component(ReadOnlySpan<byte> name)
    {
        if (name.Length > MaxLength)
            throw new FuseException(Errno.NameTooLong);
        return name is [] or [(byte)'.'] or [(byte)'.', (byte)'.'] || name.ContainsAny((byte)'/', (byte)0)
            ? throw new FuseException(Errno.InvalidArgument)
            : [.. name, 0];
    }

    public static ReadOnlySpan<byte> First(ReadOnlySpan<byte> payload) =>
        payload.IndexOf((byte)0) is >= 0 and var end ? payload[..end] : payload;

    public static ReadOnlySpan<byte> Second(ReadOnlySpan<byte> payload) =>
        payload.IndexOf((byte)0) is >= 0 and var end
            ? payload[(end + 1)..]
            : throw new FuseException(Errno.InvalidArgument);
}
