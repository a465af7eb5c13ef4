namespace Holdfast.Blocks.Hydration;

/// <summary>Creates directories, and removes exactly those again if a restore does not start.</summary>
public sealed class NewDirectories
{
    private readonly Stack<string> _created = [];

    public void Create(string path)
    {
        if (Directory.Exists(path))
            return;
        Create(Path.GetDirectoryName(path)!);
        Directory.CreateDirectory(path);
        _created.Push(path);
    }

    /// <summary>Adds a directory that other code has created.</summary>
    public void Add(string path) => _created.Push(path);

    public bool Contains(string path) => _created.Contains(path);

    public void RemoveIfEmpty()
    {
        while (_created.TryPop(out var path))
        {
            if (Directory.Exists(path) && !Directory.EnumerateFileSystemEntries(path).Any())
                Directory.Delete(path);
        }
    }
}
