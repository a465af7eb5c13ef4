using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Model;

/// <summary>
/// A validated path below an endpoint's root, as bytes. Paths sort by their bytes, like SQLite blobs, so a directory
/// precedes its contents. The default value is the root, which has no entry.
/// </summary>
public readonly struct SyncPath : IEquatable<SyncPath>, IComparable<SyncPath>
{
    /// <summary>The longest path in bytes.</summary>
    public const int MaxLength = 4095;

    /// <summary>The longest component in bytes (NAME_MAX).</summary>
    public const int MaxNameLength = 255;

    private readonly byte[]? _bytes;

    private SyncPath(byte[] bytes) => _bytes = bytes;

    public static SyncPath Root => default;

    /// <summary>Gets the name of the directories that hold Holdfast's own files and are never synced.</summary>
    public static ReadOnlySpan<byte> ReservedName => ".holdfast"u8;

    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsRoot => Bytes.IsEmpty;

    /// <summary>Gets the last component.</summary>
    public ReadOnlySpan<byte> Name => Bytes[(Bytes.LastIndexOf((byte)'/') + 1)..];

    /// <summary>Gets the containing directory. The root is its own parent.</summary>
    public SyncPath Parent => Bytes.LastIndexOf((byte)'/') is > 0 and var end ? new(Bytes[..end].ToArray()) : Root;

    public static bool operator ==(SyncPath left, SyncPath right) => left.Equals(right);

    public static bool operator !=(SyncPath left, SyncPath right) => !left.Equals(right);

    public static bool operator <(SyncPath left, SyncPath right) => left.CompareTo(right) < 0;

    public static bool operator <=(SyncPath left, SyncPath right) => left.CompareTo(right) <= 0;

    public static bool operator >(SyncPath left, SyncPath right) => left.CompareTo(right) > 0;

    public static bool operator >=(SyncPath left, SyncPath right) => left.CompareTo(right) >= 0;

    /// <summary>
    /// Accepts no bytes (the root) or names joined by single slashes. Refuses absolute paths, NUL, <c>.</c>,
    /// <c>..</c>, <c>.holdfast</c> in any letter case, and anything too long.
    /// </summary>
    public static bool TryCreate(ReadOnlySpan<byte> bytes, out SyncPath path)
    {
        path = Root;
        if (bytes.IsEmpty)
            return true;
        if (bytes.Length > MaxLength)
            return false;
        foreach (var name in bytes.Split((byte)'/'))
        {
            if (!IsValidName(bytes[name]))
                return false;
        }

        path = new(bytes.ToArray());
        return true;
    }

    /// <exception cref="HoldfastException">The path is invalid; see <see cref="TryCreate"/>.</exception>
    public static SyncPath Create(ReadOnlySpan<byte> bytes) =>
        TryCreate(bytes, out var path)
            ? path
            : throw SyncErrors.InvalidPath(Print(bytes[..Math.Min(bytes.Length, 200)]));

    /// <summary>Converts text in the lossless encoding of <see cref="ByteText"/>.</summary>
    /// <exception cref="HoldfastException">The path is invalid; see <see cref="TryCreate"/>.</exception>
    public static SyncPath Parse(string text) => Create(ByteText.Encode(text));

    public static bool IsValidName(ReadOnlySpan<byte> name) =>
        name.Length is > 0 and <= MaxNameLength
        && !name.ContainsAny((byte)0, (byte)'/')
        && !name.SequenceEqual("."u8)
        && !name.SequenceEqual(".."u8)
        && !Ascii.EqualsIgnoreCase(name, ReservedName);

    /// <summary>Appends one component, unless it is invalid or the result is too long.</summary>
    public bool TryAppend(ReadOnlySpan<byte> name, out SyncPath child)
    {
        var valid = IsValidName(name) && Bytes.Length + 1 + name.Length <= MaxLength;
        child = !valid ? Root : new(IsRoot ? name.ToArray() : [.. Bytes, (byte)'/', .. name]);
        return valid;
    }

    /// <summary>Whether this path is inside the directory, at any depth. No path is beneath itself.</summary>
    public bool IsBeneath(SyncPath directory) =>
        Bytes.Length > directory.Bytes.Length
        && (directory.IsRoot || (Bytes[directory.Bytes.Length] == '/' && Bytes.StartsWith(directory.Bytes)));

    /// <summary>The containing directories, nearest first, without the root.</summary>
    public IEnumerable<SyncPath> Ancestors()
    {
        for (var parent = Parent; !parent.IsRoot; parent = parent.Parent)
            yield return parent;
    }

    public int CompareTo(SyncPath other) => Bytes.SequenceCompareTo(other.Bytes);

    public bool Equals(SyncPath other) => Bytes.SequenceEqual(other.Bytes);

    public override bool Equals([NotNullWhen(true)] object? obj) => obj is SyncPath other && Equals(other);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Bytes);
        return hash.ToHashCode();
    }

    /// <summary>The lossless text that <see cref="Parse"/> reads.</summary>
    public string ToText() => ByteText.Decode(Bytes);

    /// <summary>Text that is safe to print: control characters and invalid UTF-8 appear as <c>\xNN</c>.</summary>
    public override string ToString() => IsRoot ? "." : Print(Bytes);

    private static string Print(ReadOnlySpan<byte> bytes)
    {
        var text = ByteText.ToPrintable(ByteText.Decode(bytes));
        return text.Any(char.IsControl) ? string.Concat(text.Select(Escape)) : text;

        static string Escape(char c) =>
            char.IsControl(c) ? string.Create(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}") : c.ToString();
    }
}
