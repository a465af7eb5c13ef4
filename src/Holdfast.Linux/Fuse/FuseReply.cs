using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>Answers one request, from any thread.</summary>
internal readonly struct FuseReply(int device, ulong unique)
{
    public void Done() => Write(0, []);

    public void Fail(int errno) => Write(-errno, []);

    public void Bytes(ReadOnlySpan<byte> payload) => Write(0, payload);

    public void Value<T>(in T value)
        where T : unmanaged => Write(0, MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value)));

    public void Entry(in FuseEntry entry) => Value(new FuseEntryOut(entry));

    /// <summary>Answers a request for extended attributes. A capacity of 0 asks for the size.</summary>
    public void Xattr(int capacity, byte[]? value)
    {
        if (value is null)
            Fail(Errno.NoData);
        else if (capacity == 0)
            Value((long)value.Length);
        else if (capacity < value.Length)
            Fail(Errno.OutOfRange);
        else
            Bytes(value);
    }

    /// <summary>Sends a notification, whose ID must be 0. Returns the errno, or 0.</summary>
    public int Notify(int code, ReadOnlySpan<byte> message, int unreadableBytes) =>
        Write(code, message, unreadableBytes);

    private unsafe int Write(int error, ReadOnlySpan<byte> payload, int unreadableBytes = 0)
    {
        var header = new FuseOutHeader(sizeof(FuseOutHeader) + payload.Length + unreadableBytes, error, unique);
        fixed (byte* start = payload)
        {
            var vectors = stackalloc LibC.IoVector[]
            {
                new(&header, sizeof(FuseOutHeader)),
                new(start, payload.Length),
                new(null, unreadableBytes),
            };

            // It fails if the connection was aborted. The kernel itself fails a request whose reply is malformed.
            return LibC.writev(device, vectors, unreadableBytes == 0 ? 2 : 3) < 0 ? Marshal.GetLastPInvokeError() : 0;
        }
    }
}
