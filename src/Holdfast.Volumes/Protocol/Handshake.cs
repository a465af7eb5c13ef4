using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

internal enum Admission
{
    Accepted = 1,

    /// <summary>Accepted by a new server, which needs the client's unsynced changes.</summary>
    AcceptedForReplay = 2,
    NotMember = 3,
    SessionEnded = 4,
    Replaced = 5,
    TooManyClients = 6,
}

/// <param name="IsResuming">1 if a server has accepted this session before.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct Hello(Guid Session, long IsResuming);

/// <param name="Epoch">The number of times that a server was started on this disk.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct Welcome(Admission Admission, int Epoch = 0, long Checkpoint = 0);

/// <summary>The first message in each direction. Its first 12 bytes are the same in every protocol version.</summary>
internal static class Handshake
{
    public const int Version = 1;

    private static ReadOnlySpan<byte> Magic => "HFVOLUME"u8;

    public static async Task SendAsync<T>(Stream stream, T message, CancellationToken cancellation)
        where T : unmanaged
    {
        byte[] bytes = [.. Magic, .. Wire.Bytes(Version), .. Wire.Bytes(message)];
        await stream.WriteAsync(bytes, cancellation);
        await stream.FlushAsync(cancellation);
    }

    /// <exception cref="InvalidDataException">The peer uses another protocol or version.</exception>
    public static async Task<T> ReceiveAsync<T>(Stream stream, CancellationToken cancellation)
        where T : unmanaged
    {
        var preamble = new byte[Magic.Length + sizeof(int)];
        await stream.ReadExactlyAsync(preamble, cancellation);
        if (!preamble.AsSpan().StartsWith(Magic))
            throw new InvalidDataException("The peer does not use the shared volume protocol.");
        if (Wire.Read<int>(preamble.AsSpan(Magic.Length)) is not Version and var version)
        {
            throw new InvalidDataException(
                $"The peer uses version {version} of the shared volume protocol, and this node version {Version}. "
                    + "Upgrade the older node."
            );
        }

        var message = new byte[Unsafe.SizeOf<T>()];
        await stream.ReadExactlyAsync(message, cancellation);
        return Wire.Read<T>(message);
    }
}
