namespace Holdfast.Contracts.Formatting;

/// <summary>Sizes as restic's options take them and as people read them.</summary>
public static class SizeText
{
    /// <summary>Reads <c>100</c>, <c>10k</c>, <c>5M</c>.</summary>
    /// <exception cref="UsageException"><c>usage.size</c>.</exception>
    public static long Parse(string text) =>
        ByteSize.TryParse(text, out var bytes) ? bytes : throw new UsageException("size", $"'{text}' is not a valid size, or is too large.", "Use a value such as 100k, 5M or 2G.");

    /// <summary>With a unit: <c>1.5 MiB</c>; a dash for what is not known.</summary>
    public static string Format(long? bytes) => bytes is { } known ? ByteSize.Describe(known) : Phrases.Nothing;
}
