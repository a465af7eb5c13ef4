using System.Buffers.Binary;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// Remembers how much of an endpoint's journal predates the change from a one-way to a multi-way rule. Each endpoint
/// stores its own number, so it also holds for pairs that have never met.
/// </summary>
internal static class OneWayHistory
{
    public const string Key = "one-way";

    private const byte Format = 1;

    // Stored while the rule is one-way.
    private const long Everything = long.MaxValue;

    /// <summary>Call it after the endpoint's first scan, and before any plan.</summary>
    /// <returns>The last sequence number of the one-way history; 0 if there is none.</returns>
    public static async Task<long> UpdateAsync(
        SessionContext context,
        ISyncEndpoint endpoint,
        long sequence,
        CancellationToken cancellationToken
    )
    {
        var stored = Decode((await endpoint.ReadCursorAsync(Key, cancellationToken)).Span);
        var end = context.Options.Rule == SyncRule.MultiWay ? Math.Min(stored, sequence) : Everything;
        if (end != stored && context.Mode != SessionMode.Preview)
            await endpoint.WriteCursorAsync(Key, Encode(end), cancellationToken);
        return end;
    }

    /// <summary>Whether the stored value says that the last session had a one-way rule.</summary>
    public static bool IsOneWay(ReadOnlySpan<byte> stored) => stored.SequenceEqual(Encode(Everything));

    private static long Decode(ReadOnlySpan<byte> bytes) =>
        bytes switch
        {
            [] => 0,
            [Format, .. { Length: sizeof(long) } number] => BinaryPrimitives.ReadInt64LittleEndian(number),
            _ => Everything,
        };

    private static byte[] Encode(long end)
    {
        var bytes = new byte[1 + sizeof(long)];
        bytes[0] = Format;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), end);
        return bytes;
    }
}
