using System.Text;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Selecting;

/// <summary>A pattern of rsync's filter rules. It matches bytes, and takes time linear in the path.</summary>
internal sealed class WildcardPattern
{
    private static readonly Dictionary<string, Func<char, bool>> Classes = new()
    {
        ["alnum"] = char.IsAsciiLetterOrDigit,
        ["alpha"] = char.IsAsciiLetter,
        ["blank"] = c => c is ' ' or '\t',
        ["cntrl"] = c => c is < ' ' or '\x7f',
        ["digit"] = char.IsAsciiDigit,
        ["graph"] = c => c is > ' ' and < '\x7f',
        ["lower"] = char.IsAsciiLetterLower,
        ["print"] = c => c is >= ' ' and < '\x7f',
        ["punct"] = c => c is > ' ' and < '\x7f' && !char.IsAsciiLetterOrDigit(c),
        ["space"] = c => c is ' ' or (>= '\t' and <= '\r'),
        ["upper"] = char.IsAsciiLetterUpper,
        ["xdigit"] = char.IsAsciiHexDigit,
    };

    private static readonly Token AnyInName = new(Set(c => c != '/'), Repeats: false);
    private static readonly Token Anything = new(Set(_ => true), Repeats: true);

    private readonly List<Token> _tokens = [];
    private readonly bool _needsDirectory;
    private readonly bool _isAnchored;
    private readonly bool _startsWithAnyDepth;
    private readonly bool _includesOwnDirectory;

    // How many names at the end of a path it covers; null if it spans directories.
    private readonly int? _names;

    /// <exception cref="FormatException">It could never match.</exception>
    public WildcardPattern(ReadOnlySpan<byte> pattern)
    {
        if (_needsDirectory = pattern is [_, .., (byte)'/'])
            pattern = pattern[..^1];
        _startsWithAnyDepth = pattern.StartsWith("**"u8);
        _includesOwnDirectory = pattern.EndsWith("***"u8);
        if (_isAnchored = pattern.StartsWith("/"u8))
            pattern = pattern[1..];
        _names = pattern.IndexOf("**"u8) < 0 ? pattern.Count((byte)'/') + 1 : null;

        // Without a wildcard, a backslash is an ordinary character.
        var isWild = pattern.ContainsAny("*?["u8);
        while (!pattern.IsEmpty)
            _tokens.Add(isWild ? TakeToken(ref pattern) : TakeLiteral(ref pattern));
    }

    public bool MatchesNameOnly => !_isAnchored && _names == 1;

    public bool Matches(SyncPath path, bool isDirectory)
    {
        if (_needsDirectory && !isDirectory)
            return false;
        var text = path.Bytes;
        if (_names is { } names)
            return Accepts(_isAnchored ? text : LastNames(text, names), restartsAfterSlash: false);

        // **/name also matches at the top, and directory/*** matches the directory itself.
        byte[] padded =
        [
            .. _startsWithAnyDepth ? "/"u8 : [],
            .. text,
            .. _includesOwnDirectory && isDirectory ? "/"u8 : [],
        ];
        return Accepts(padded, restartsAfterSlash: !_isAnchored && !_startsWithAnyDepth);
    }

    private static ReadOnlySpan<byte> LastNames(ReadOnlySpan<byte> path, int count)
    {
        var start = path.Length;
        for (; count > 0 && start >= 0; count--)
            start = path[..start].LastIndexOf((byte)'/');
        return path[(start + 1)..];
    }

    private static bool[] Set(Func<char, bool> contains) =>
        [.. Enumerable.Range(0, 256).Select(c => contains((char)c))];

    private static Token TakeLiteral(ref ReadOnlySpan<byte> rest)
    {
        var token = new Token(null, Repeats: false, rest[0]);
        rest = rest[1..];
        return token;
    }

    private static Token TakeToken(ref ReadOnlySpan<byte> rest)
    {
        switch (rest[0])
        {
            case (byte)'*':
                var stars = rest.Length - rest.TrimStart((byte)'*').Length;
                rest = rest[stars..];
                return stars == 1 ? AnyInName with { Repeats = true } : Anything;
            case (byte)'?':
                rest = rest[1..];
                return AnyInName;
            case (byte)'[':
                rest = rest[1..];
                return TakeClass(ref rest);
            default:
                return new(null, Repeats: false, TakeCharacter(ref rest));
        }
    }

    private static byte TakeCharacter(ref ReadOnlySpan<byte> rest)
    {
        var length = rest is [(byte)'\\', ..] ? 2 : 1;
        if (rest.Length < length)
            throw new FormatException("it ends in a backslash or lacks a ']'");
        var character = rest[length - 1];
        rest = rest[length..];
        return character;
    }

    private static Token TakeClass(ref ReadOnlySpan<byte> rest)
    {
        var isNegated = rest is [(byte)'!' or (byte)'^', ..];
        rest = rest[(isNegated ? 1 : 0)..];
        List<Func<char, bool>> members = [];
        while (members.Count == 0 || !rest.StartsWith("]"u8))
        {
            if (rest.StartsWith("[:"u8) && rest.IndexOf((byte)']') is > 2 and var end && rest[end - 1] == ':')
            {
                var name = Encoding.ASCII.GetString(rest[2..(end - 1)]);
                members.Add(
                    Classes.GetValueOrDefault(name) ?? throw new FormatException($"there is no class [:{name}:]")
                );
                rest = rest[(end + 1)..];
                continue;
            }

            var first = TakeCharacter(ref rest);
            var last = first;
            if (rest is [(byte)'-', not (byte)']', ..])
            {
                rest = rest[1..];
                last = TakeCharacter(ref rest);
            }

            members.Add(c => c == first || (c >= first && c <= last));
        }

        rest = rest[1..];
        return new(Set(c => c != '/' && members.Exists(member => member(c)) != isNegated), Repeats: false);
    }

    // Tracks every token at which a match could stand, so that no input backtracks.
    private bool Accepts(ReadOnlySpan<byte> text, bool restartsAfterSlash)
    {
        Span<bool> active = stackalloc bool[_tokens.Count + 1];
        active[0] = true;
        foreach (var character in text)
        {
            if (!SkipRepeats(active) && !restartsAfterSlash)
                return false;
            active[^1] = false;
            for (var i = _tokens.Count - 1; i >= 0; i--)
            {
                var token = _tokens[i];
                var fits = active[i] && (token.Set?[character] ?? token.Literal == character);
                active[i + 1] |= fits && !token.Repeats;
                active[i] = fits && token.Repeats;
            }

            active[0] |= restartsAfterSlash && character == '/';
        }

        SkipRepeats(active);
        return active[^1];
    }

    // Returns whether any token is active.
    private bool SkipRepeats(Span<bool> active)
    {
        for (var i = 0; i < _tokens.Count; i++)
            active[i + 1] |= active[i] && _tokens[i].Repeats;
        return active.Contains(true);
    }

    private readonly record struct Token(bool[]? Set, bool Repeats, byte Literal = 0);
}
