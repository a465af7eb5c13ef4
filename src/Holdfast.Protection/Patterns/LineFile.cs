using Holdfast.Protection.Scanning;
using Holdfast.Protection.Sources;

namespace Holdfast.Protection.Patterns;

/// <summary>Reads a list as rsync does: spaces and dollar signs are part of a line.</summary>
public static class LineFile
{
    /// <summary>Returns the lines that are not empty.</summary>
    /// <param name="path">A file, or - for standard input.</param>
    /// <exception cref="HoldfastException"><c>pattern.file</c>: it cannot be read.</exception>
    public static List<string> Read(string path, Func<Stream> openInput)
    {
        try
        {
            var text = ListEncoding.Decode(path == "-" ? ReadAll(openInput()) : BytePaths.ReadAllBytes(path));
            return text.Contains('\0')
                ? throw new IOException("it contains zero bytes.")
                : [.. text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "pattern.file",
                $"Cannot read '{path}': {error.Message}",
                "Use a UTF-8 text file with one entry per line.",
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
