namespace Holdfast.Protection.Databases;

/// <summary>A log file, or a part of one that is still growing.</summary>
/// <param name="Name">Its name in the snapshot.</param>
/// <param name="Length">Null for the whole file.</param>
internal sealed record LogSlice(string Path, string Name, long Offset = 0, long? Length = null)
{
    /// <summary>Gets what is stored in place of its first bytes, which the server may still change.</summary>
    public ReadOnlyMemory<byte> Head { get; init; }

    public static LogSlice Whole(string path) => new(path, System.IO.Path.GetFileName(path));
}
