namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>Passphrases and key files for LUKS.</summary>
internal static class LuksKeys
{
    private const int MaxBytes = 1 << 20;

    /// <exception cref="HoldfastException"><c>inside.key-unreadable</c>.</exception>
    public static byte[] Read(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var key = new byte[MaxBytes + 1];
            return file.ReadAtLeast(key, key.Length, throwOnEndOfStream: false) is > 0 and <= MaxBytes and var length
                ? key[..length]
                : throw new IOException("It is empty, or larger than 1 MiB");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "inside.key-unreadable",
                $"The LUKS key file '{path}' cannot be used: {error.Message.TrimEnd('.')}.",
                "Name a file that holds the passphrase or the key.",
                error
            );
        }
    }

    /// <summary>Returns what to try. An editor ends a passphrase with a newline, but a key file may end in one too.</summary>
    public static IEnumerable<byte[]> Variants(byte[] key) =>
        key switch
        {
            [_, .., (byte)'\r', (byte)'\n'] => [key[..^2], key],
            [_, .., (byte)'\n'] => [key[..^1], key],
            _ => [key],
        };
}
