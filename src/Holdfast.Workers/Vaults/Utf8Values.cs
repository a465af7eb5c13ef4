using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>Validates text that may hold the bytes of a file name.</summary>
internal static class Utf8Values
{
    /// <summary>Refuses a value that would reach another program with its bytes replaced.</summary>
    public static string RequireUtf8(string value, string option) =>
        ByteText.HasEscapes(value)
            ? throw new UsageException(
                "not-utf8",
                $"{option} needs UTF-8 here, and '{ByteText.ToPrintable(value)}' is not.",
                "Use another name, or a symlink to it."
            )
            : value;
}
