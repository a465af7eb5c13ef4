using System.Buffers.Binary;
using System.Text;

namespace Holdfast.Sync.Endpoints;

/// <summary>One uninterrupted stay of an endpoint in a cluster's sync (ADR 171).</summary>
/// <param name="Id">Empty for an endpoint that joined under a release without memberships.</param>
/// <param name="Moves">How often the endpoint's path, node or role has changed.</param>
public sealed record EndpointMembership(string Id, int Moves)
{
    private const byte Format = 1;
    private const int HeaderLength = 1 + sizeof(int);

    /// <summary>
    /// Whether an index that stores these bytes has been in the sync ever since. A directory may have moved along with
    /// its endpoint. After two moves, it may be one that the endpoint had left.
    /// </summary>
    internal bool Continues(ReadOnlySpan<byte> stored) =>
        Decode(stored) is { } earlier && earlier.Id == Id && Moves - earlier.Moves is 0 or 1;

    internal byte[] Encode()
    {
        byte[] bytes = [Format, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(Id)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(1), Moves);
        return bytes;
    }

    private static EndpointMembership? Decode(ReadOnlySpan<byte> bytes) =>
        bytes.IsEmpty ? new("", 0)
        : bytes is { Length: >= HeaderLength } and [Format, ..]
            ? new(Encoding.UTF8.GetString(bytes[HeaderLength..]), BinaryPrimitives.ReadInt32LittleEndian(bytes[1..]))
        : null;
}
