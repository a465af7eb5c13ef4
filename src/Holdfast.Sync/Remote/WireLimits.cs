using System.Buffers;
using Google.Protobuf;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

/// <summary>The protocol's limits, and checks that throw <c>sync.invalid-data</c>.</summary>
internal static class WireLimits
{
    public const int MaxMessageLength = 5 << 20;

    /// <summary>The most bytes in a list that spans several messages.</summary>
    public const int MaxListLength = 128 << 20;

    /// <summary>The HTTP/2 window of each call: 1 Gbit/s at a round trip of 33 ms.</summary>
    public const int StreamWindow = 4 << 20;

    public const int MaxStreams = 64;

    public const int MaxLockMessageLength = 16 << 10;

    private const int PartLength = 1 << 20;
    private const int MaxTextLength = 1500;
    private const int MaxCodeLength = 64;

    private static readonly SearchValues<char> CodeCharacters = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyz0123456789.-"
    );

    /// <summary>Splits a list into parts that each fit a message.</summary>
    public static IEnumerable<List<T>> Split<T>(IEnumerable<T> items, Func<T, int> lengthOf)
    {
        var (part, length) = (new List<T>(), 0);
        foreach (var item in items)
        {
            var added = lengthOf(item);
            if (part.Count == ISyncEndpoint.MaxBatch || (part.Count > 0 && length + added > PartLength))
            {
                yield return part;
                (part, length) = ([], 0);
            }

            part.Add(item);
            length += added;
        }

        if (part.Count > 0)
            yield return part;
    }

    public static IEnumerable<List<T>> Split<T>(IEnumerable<T> items)
        where T : IMessage => Split(items, item => item.CalculateSize());

    /// <summary>Joins the parts of a list.</summary>
    public static async Task<List<TItem>> JoinAsync<TPart, TItem>(
        IAsyncEnumerable<TPart> parts,
        Func<TPart, IEnumerable<TItem>> decode
    )
        where TPart : IMessage
    {
        var (items, length) = (new List<TItem>(), 0);
        await foreach (var part in parts)
        {
            length += part.CalculateSize();
            items.AddRange(decode(part));
            RequireList(items.Count, length);
        }

        return items;
    }

    public static void RequireList(int count, int length = 0)
    {
        Require(count <= ISyncEndpoint.MaxBatch, "a list has more than 1024 items");
        Require(length <= MaxListLength, "a list is longer than 128 MiB");
    }

    public static TItem[] List<TWire, TItem>(IReadOnlyList<TWire> items, Func<TWire, TItem> decode)
    {
        RequireList(items.Count);
        return [.. items.Select(decode)];
    }

    public static void Require(bool condition, string otherwise)
    {
        if (!condition)
            throw SyncErrors.InvalidData(otherwise);
    }

    public static long NotNegative(long value) =>
        value >= 0 ? value : throw SyncErrors.InvalidData("a size or a sequence number is negative");

    public static T Defined<T>(T value)
        where T : struct, Enum =>
        Enum.IsDefined(value) ? value : throw SyncErrors.InvalidData($"{value} is not a known {typeof(T).Name}");

    public static ReadOnlyMemory<byte> Bytes(ByteString bytes, int maxLength, string what) =>
        bytes.Length <= maxLength ? bytes.Memory : throw SyncErrors.InvalidData($"{what} is too long");

    /// <summary>A name or an ID: short, and safe to print.</summary>
    public static string Name(string text) =>
        text.Length <= 1024 && !text.Any(char.IsControl)
            ? text
            : throw SyncErrors.InvalidData("a name is too long or contains control characters");

    public static string Code(string text) =>
        text.Length is > 0 and <= MaxCodeLength && !text.AsSpan().ContainsAnyExcept(CodeCharacters)
            ? text
            : throw SyncErrors.InvalidData("an error code is malformed");

    public static string Shorten(string text) => text.Length <= MaxTextLength ? text : text[..MaxTextLength] + "…";
}
