using Holdfast.Protection.Scanning;
using Holdfast.Protection.Sources;

namespace Holdfast.Protection.Patterns;

/// <summary>Reads a list as rsync does: spaces and dollar signs are part of a line.</summary>
public static class LineFile
{
    /// <summary>Returns the lines that are not empty.</summary>
    /// <param name="path">A file, or - for standard input.</param>
    /// <exception cref="HoldfastException"><c>pattern.file</c>: it cannot be read.</exception>
    public static List<string> Read(string path, Func<Stream> openInput) =>
        [
            .. ReadText(() => path == "-" ? ReadAll(openInput()) : BytePaths.ReadAllBytes(path), $"'{path}'", "entry")
                .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries),
        ];

    /// <param name="name">What an error calls the file.</param>
    /// <param name="item">What it calls a line.</param>
    internal static string ReadText(Func<byte[]> read, string name, string item)
    {
        try
        {
            var text = ListEncoding.Decode(read());
            return text.Contains('\0') ? throw new IOException("it contains zero bytes.") : text;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "pattern.file",
                $"Cannot read {name}: {error.Message}",
                $"Use a UTF-8 text file with one {item} per line.",
                error
            );
        }
    }

    private static byte[] ReadAll(Stream input)
    {
        using var buffer = new MemoryStream();
        input.CopyTo(buffer);
        return buffer.ToArray();
    }
}
