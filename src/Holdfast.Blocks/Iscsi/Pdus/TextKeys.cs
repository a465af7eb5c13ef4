using System.Globalization;
using System.Text;

namespace Holdfast.Blocks.Iscsi.Pdus;

/// <summary>The key=value pairs of a login or text PDU (RFC 7143, 6.1).</summary>
internal sealed class TextKeys
{
    private const int MaxKeyLength = 63;

    private readonly OrderedDictionary<string, string> _pairs = [];

    public IEnumerable<KeyValuePair<string, string>> Pairs => _pairs;

    public string? this[string key] => _pairs.GetValueOrDefault(key);

    public static TextKeys Parse(ReadOnlySpan<byte> data)
    {
        var keys = new TextKeys();
        foreach (var pair in Encoding.UTF8.GetString(data).Split('\0', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = pair.IndexOf('=');
            if (equals is < 1 or > MaxKeyLength || !keys._pairs.TryAdd(pair[..equals], pair[(equals + 1)..]))
                throw new IscsiProtocolException("a text key is malformed or repeated");
        }

        return keys;
    }

    public static int? ParseNumber(string? value)
    {
        var isHex = value?.StartsWith("0x", StringComparison.OrdinalIgnoreCase) == true;
        var style = isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
        return int.TryParse(isHex ? value![2..] : value, style, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
    }

    public static byte[]? ParseBinary(string? value)
    {
        try
        {
            return value switch
            {
                ['0', 'x' or 'X', .. var hex] => Convert.FromHexString(hex.Length % 2 == 0 ? hex : "0" + hex),
                ['0', 'b' or 'B', .. var base64] => Convert.FromBase64String(base64),
                _ => null,
            };
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Returns the first value of an offered list that is supported.</summary>
    public static string? Choose(string? offer, params string[] supported) =>
        offer?.Split(',').FirstOrDefault(value => Array.IndexOf(supported, value) >= 0);

    public static byte[] Encode(IEnumerable<string> pairs) =>
        Encoding.UTF8.GetBytes(string.Concat(pairs.Select(pair => pair + "\0")));
}
