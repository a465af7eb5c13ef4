namespace Holdfast.Cli.Fleet;

/// <summary>Writes a file that only its owner can read, and that appears only when it is complete.</summary>
internal static class NewFile
{
    /// <param name="write">Called only if the file can be created.</param>
    /// <exception cref="HoldfastException"><c>file.exists</c>, <c>file.not-written</c>.</exception>
    public static async Task WriteAsync(string path, Func<Stream, Task> write)
    {
        if (path.Length == 0)
            throw new UsageException("invalid", "--out cannot be empty.");
        if (Path.Exists(path))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "file.exists",
                $"'{path}' already exists.",
                "Choose another name with --out."
            );

        var partial = $"{path}.{Guid.NewGuid():N}.partial";
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            };
            await using (var stream = new FileStream(partial, options))
            {
                await write(stream);
                stream.Flush(flushToDisk: true);
            }

            File.Move(partial, path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "file.not-written",
                $"'{path}' was not written: {error.Message}",
                inner: error
            );
        }
        finally
        {
            if (File.Exists(partial))
                File.Delete(partial);
        }
    }
}
