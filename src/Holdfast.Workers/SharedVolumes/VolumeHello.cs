using System.Buffers.Binary;
using System.Text;
using Holdfast.Contracts.Helpers.Volumes;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>
/// The first message of a mount to a server. It and the reply are a 16-bit big-endian length and UTF-8 text. The reply
/// is empty, or else the reason for a refusal.
/// </summary>
internal sealed record VolumeHello(string Volume, string ServerEpoch, string Node, string MountEpoch)
{
    private const string Protocol = "holdfast-volume/1";

    /// <exception cref="IOException">It is no hello of this version.</exception>
    public static async Task<VolumeHello> ReadAsync(Stream stream, CancellationToken cancellationToken) =>
        (await ReadTextAsync(stream, cancellationToken)).Split(' ')
            is [Protocol, var volume, var serverEpoch, var node, var mountEpoch]
            ? new(volume, serverEpoch, node, mountEpoch)
            : throw new IOException($"The client does not speak {Protocol}.");

    public static Task ReplyAsync(Stream stream, string? refusal, CancellationToken cancellationToken) =>
        WriteTextAsync(stream, refusal ?? "", cancellationToken);

    /// <exception cref="IOException">The server refused.</exception>
    public async Task SendAsync(Stream stream, CancellationToken cancellationToken)
    {
        await WriteTextAsync(stream, $"{Protocol} {Volume} {ServerEpoch} {Node} {MountEpoch}", cancellationToken);
        if (await ReadTextAsync(stream, cancellationToken) is { Length: > 0 } refusal)
            throw new IOException(refusal);
    }

    /// <summary>Why a server must refuse it; null if it may be served.</summary>
    /// <param name="fingerprint">The client's certificate; null on the local socket, which only root can open.</param>
    public string? WhyRefused(string volume, string epoch, VolumeConfig config, string? fingerprint)
    {
        var mount = config.Mounts.FirstOrDefault(known => known.Node == Node);
        var isAuthentic = fingerprint is null
            ? Node == config.Node
            : mount?.Fingerprints.Contains(fingerprint, StringComparer.OrdinalIgnoreCase) == true;
        return !isAuthentic || mount?.Epoch != MountEpoch ? "the server does not know this node's mount or certificate"
            : (Volume, ServerEpoch) != (volume, epoch) ? $"the server has volume {volume} at epoch {epoch}"
            : null;
    }

    private static async Task<string> ReadTextAsync(Stream stream, CancellationToken cancellationToken)
    {
        var length = new byte[sizeof(ushort)];
        await stream.ReadExactlyAsync(length, cancellationToken);
        var text = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(text, cancellationToken);
        return Encoding.UTF8.GetString(text);
    }

    private static async Task WriteTextAsync(Stream stream, string text, CancellationToken cancellationToken)
    {
        byte[] frame = [0, 0, .. Encoding.UTF8.GetBytes(text)];
        BinaryPrimitives.WriteUInt16BigEndian(frame, checked((ushort)(frame.Length - sizeof(ushort))));
        await stream.WriteAsync(frame, cancellationToken);
        await stream.FlushAsync(cancellationToken);
    }
}
