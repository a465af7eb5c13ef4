namespace Holdfast.Linux.Files;

/// <summary>Reads a file of keys or certificates that a user names. Its errors never quote the content.</summary>
public static class PemFile
{
    public const int MaxLength = 64 * 1024;

    /// <summary>Returns the text, whichever editor saved it. The path can be a pipe, such as <c>/dev/stdin</c>.</summary>
    /// <exception cref="HoldfastException">Codes <c>pem.unreadable</c>, <c>pem.invalid</c>.</exception>
    public static string Read(string path)
    {
        var buffer = new char[MaxLength + 1];
        int length;
        try
        {
            using var reader = new StreamReader(path, detectEncodingFromByteOrderMarks: true);
            length = reader.ReadBlock(buffer);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "pem.unreadable",
                $"'{path}' cannot be read: {(Directory.Exists(path) ? "It is a directory." : error.Message)}",
                "Check the path and its permissions.",
                error
            );
        }

        var text = Normalize(new string(buffer, 0, length));
        if (length > MaxLength || !text.Contains("-----BEGIN ", StringComparison.Ordinal))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "pem.invalid",
                length > MaxLength ? $"'{path}' is larger than 64 KiB." : $"'{path}' is not in PEM format.",
                "Use a text file with a line that starts with -----BEGIN. openssl converts DER and PKCS #12 files."
            );
        return text;
    }

    /// <summary>Repairs what pasting and concatenating do to PEM text. .NET would silently skip such a block.</summary>
    public static string Normalize(string text) =>
        text.Replace('\u00A0', ' ')
            .Replace('\uFEFF', '\n')
            .Replace("----------BEGIN ", "-----\n-----BEGIN ", StringComparison.Ordinal);
}
