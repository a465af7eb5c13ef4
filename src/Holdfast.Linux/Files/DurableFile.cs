namespace Holdfast.Linux.Files;

/// <summary>Small files that are replaced as one, and stay replaced.</summary>
public static class DurableFile
{
    /// <summary>
    /// Replaces a file, so that a crash leaves the old one or the new one; when this returns, a loss of power leaves the new one too. Others are told then what this node has: were the old one back
    /// after that, they would count on what is not so.
    /// </summary>
    /// <param name="path">The file; <c>.new</c> beside it is used on the way.</param>
    /// <param name="content">All that it holds.</param>
    /// <param name="mode">Who may read and write it.</param>
    /// <exception cref="IOException">It could not be written, or not be made durable.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        var next = path + ".new";
        using (var stream = new FileStream(next, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = mode }))
        {
            stream.Write(content);
            stream.Flush(flushToDisk: true);
        }

        File.Move(next, path, overwrite: true);
        DurableFolder.Sync(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }
}
