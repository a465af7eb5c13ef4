using System.Text;

namespace Holdfast.Configuration;

/// <summary>The size limit and encoding of a configuration, whether it is a file, standard input or a request.</summary>
public static class ConfigurationText
{
    /// <summary>The size limit, which is also the agent's limit for a request body.</summary>
    public const int MaxBytes = 4 << 20;

    /// <summary>Stands for bytes that are not UTF-8. They are harmless in a comment, and an error in a value.</summary>
    public const char Undecodable = '\uFFFF';

    /// <summary>Gets UTF-8. A <see cref="StreamReader"/> still follows a byte order mark.</summary>
    public static Encoding Encoding { get; } =
        Encoding.GetEncoding(
            "utf-8",
            EncoderFallback.ReplacementFallback,
            new DecoderReplacementFallback($"{Undecodable}")
        );
}
