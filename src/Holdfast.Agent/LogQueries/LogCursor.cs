using System.Buffers.Text;
using System.Collections.Immutable;
using System.IO.Compression;
using System.Text.Json;

namespace Holdfast.Agent.LogQueries;

/// <summary>The positions of all sources as one URL parameter. It is compressed, to fit that of a large cluster.</summary>
internal static class LogCursor
{
    private const string Version = "1.";
    private const int MaxBytes = 64 << 10;

    public static string Format(ImmutableDictionary<string, long> positions)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(positions, LogJson.Default.ImmutableDictionaryStringInt64);
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(json.Length)];
        _ = BrotliEncoder.TryCompress(json, packed, out var length, quality: 4, window: 16);
        return Version + Base64Url.EncodeToString(packed.AsSpan(0, length));
    }

    /// <summary>Returns null if the text is not a cursor.</summary>
    public static ImmutableDictionary<string, long>? TryParse(string text)
    {
        try
        {
            var json = new byte[MaxBytes];
            return
                text.StartsWith(Version, StringComparison.Ordinal)
                && BrotliDecoder.TryDecompress(
                    Base64Url.DecodeFromChars(text.AsSpan(Version.Length)),
                    json,
                    out var length
                )
                ? JsonSerializer.Deserialize(json.AsSpan(0, length), LogJson.Default.ImmutableDictionaryStringInt64)
                : null;
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            return null;
        }
    }
}
