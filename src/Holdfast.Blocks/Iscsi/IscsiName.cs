namespace Holdfast.Blocks.Iscsi;

/// <summary>The names of targets and initiators (RFC 7143, 4.2.7).</summary>
public static class IscsiName
{
    public const int MaxLength = 223;

    /// <summary>Checks a name that an administrator configures.</summary>
    public static bool IsValid(string name) =>
        name.Length is > 4 and <= MaxLength
        && name[..4].ToLowerInvariant() is "iqn." or "eui." or "naa."
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or ':' or '-' or '_');

    /// <summary>Checks an initiator's own name. Some do not conform, so it only has to be safe to print.</summary>
    internal static bool IsAcceptable(string name) =>
        name.Length is > 0 and <= MaxLength && name.All(c => c is > ' ' and <= '~' and not ',');

    internal static bool Match(string name, string? other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);
}
