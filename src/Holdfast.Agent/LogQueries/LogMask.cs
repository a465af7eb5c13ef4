using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Logs;

namespace Holdfast.Agent.LogQueries;

/// <summary>Turns a program's output into plain text of bounded length without secrets.</summary>
internal sealed partial class LogMask
{
    public const int MaxLineLength = 2000;
    public const int ShortestValue = 4;

    private const int ShortestInsideWord = 8;

    private readonly byte[] _salt;
    private readonly string[] _values;
    private readonly ILookup<(int Length, ushort Checksum), Fingerprint> _fingerprints;
    private readonly (int Length, uint Power)[] _lengths;
    private readonly BitArray _checksums = new(1 << 16);

    /// <param name="values">The secrets that are configured now. Of earlier ones there are only fingerprints.</param>
    public LogMask(IReadOnlyList<Fingerprint> fingerprints, byte[] salt, string[] values)
    {
        (_salt, _values) = (salt, values);
        _fingerprints = fingerprints.ToLookup(one => (one.Length, one.Checksum));
        _lengths =
        [
            .. from length in fingerprints.Select(one => one.Length).Distinct().OrderDescending()
            select (length, (uint)BigInteger.ModPow(Fingerprint.Multiplier, length, 1L << 32)),
        ];
        foreach (var fingerprint in fingerprints)
            _checksums[fingerprint.Checksum] = true;
    }

    public LogLine Apply(LogLine line)
    {
        // Colours go first, because one can split a secret. Each cut follows the masking that it would defeat.
        var text = ReplaceValues(Colour().Replace(line.Text.TrimEnd('\r'), ""));
        text = SecretText.Mask(Cut(text, 2 * MaxLineLength));
        text = PrivateKey().Replace(Setting().Replace(text, MaskSetting), SecretText.Masked);
        return line with { Text = Cut(Invisible().Replace(text, match => Escape(match.Value[0])), MaxLineLength) };
    }

    /// <summary>Hides the start of a secret at the end of a line that is still being written.</summary>
    public string HideUnfinished(string text)
    {
        text = ReplaceValues(text);
        var longest = 0;
        foreach (var value in _values)
        {
            for (var length = Math.Min(value.Length, text.Length); length > longest; length--)
            {
                if (
                    length >= ShortestValue
                    && text.AsSpan().EndsWith(value.AsSpan(0, length), StringComparison.Ordinal)
                )
                    longest = length;
            }
        }

        return longest == 0 ? text : text[..^longest] + SecretText.Masked;
    }

    public string ReplaceValues(string text)
    {
        if (_lengths.Length == 0)
            return text;
        var hashes = new uint[text.Length + 1];
        for (var at = 0; at < text.Length; at++)
            hashes[at + 1] = Fingerprint.Roll(hashes[at], text[at]);

        var (shown, hiddenUntil) = (new StringBuilder(text.Length), 0);
        for (var at = 0; at < text.Length; at++)
        {
            if (FindAt(text, hashes, at) is { } found && at + found.Length > hiddenUntil)
            {
                shown.Append(found.Replacement);
                hiddenUntil = at + found.Length;
            }
            else if (at >= hiddenUntil)
            {
                shown.Append(text[at]);
            }
        }

        return shown.ToString();
    }

    private Fingerprint? FindAt(string text, uint[] hashes, int at)
    {
        foreach (var (length, power) in _lengths)
        {
            if (at + length > text.Length)
                continue;
            var checksum = Fingerprint.ChecksumOf(unchecked(hashes[at + length] - (hashes[at] * power)));
            if (!_checksums[checksum] || (length < ShortestInsideWord && (IsWord(at - 1) || IsWord(at + length))))
                continue;
            foreach (var candidate in _fingerprints[(length, checksum)])
            {
                if (candidate.Digest == Fingerprint.DigestOf(text.AsSpan(at, length), _salt))
                    return candidate;
            }
        }

        return null;

        bool IsWord(int index) => index >= 0 && index < text.Length && char.IsLetterOrDigit(text[index]);
    }

    private static string MaskSetting(Match match) =>
        SecretText.IsSecret(match.Groups["name"].Value, match.Groups["value"].Value.Trim('"', '\''))
            ? match.Groups["start"].Value + SecretText.Masked
            : match.Value;

    private static string Cut(string text, int length) =>
        text.Length <= length ? text : text[..(char.IsLowSurrogate(text[length]) ? length - 1 : length)] + "… [cut]";

    private static string Escape(char c) =>
        char.IsControl(c)
            ? ControlCharacters.Escape(c)
            : string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");

    [GeneratedRegex(@"\e\[[0-9;:]*[mK]")]
    private static partial Regex Colour();

    // A line of YAML, and an entry of a dictionary as Python or JavaScript print it. "Bad token: expired" is neither.
    [GeneratedRegex(
        """^(?<start>[\s-]*(?<name>\w[\w.-]*): +)(?<value>\S+|'.*'|".*")$"""
            + @"|(?<start>(?:^|[{,])\s*'?(?<name>[\w.-]+)'?: *)(?<value>'(?:[^'\\]|\\.)+')"
    )]
    private static partial Regex Setting();

    // A page can begin inside a key, so a line of PEM or OpenSSH is recognized by its length and alphabet alone.
    [GeneratedRegex(
        @"(?<=BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^-]+"
            + @"|^(?=.*[a-z])(?=.*[A-Z])\s*[A-Za-z0-9+/=]{64}(?:[A-Za-z0-9+/=]{6})?$"
    )]
    private static partial Regex PrivateKey();

    // Also line separators, changes of direction, and the noncharacters with which the CLI marks its own styles.
    [GeneratedRegex(@"[\p{Cc}\u2028-\u202E\u2066-\u2069\uFDD0-\uFDEF-[\t]]")]
    private static partial Regex Invisible();
}
