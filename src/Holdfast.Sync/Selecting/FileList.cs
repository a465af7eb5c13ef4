using Holdfast.Sync.Model;

namespace Holdfast.Sync.Selecting;

/// <summary>The paths of <c>--files-from</c>.</summary>
public sealed class FileList
{
    public const int MaxLines = 1_000_000;

    private readonly HashSet<SyncPath> _listed = [];
    private readonly HashSet<SyncPath> _withContents = [];

    /// <param name="lines">Paths below the source. One that ends in a slash also selects the directory's own entries.</param>
    /// <param name="isRecursive">Whether a directory selects everything beneath it.</param>
    /// <exception cref="HoldfastException"><c>sync.invalid-path</c>.</exception>
    public FileList(IReadOnlyList<string> lines, bool isRecursive)
    {
        (Lines, IsRecursive) = (lines, isRecursive);
        foreach (var line in lines)
        {
            // rsync would drop what precedes /./ from the destination's path.
            if (line.TrimStart('.', '/').Contains("/./", StringComparison.Ordinal))
                throw SyncErrors.InvalidPath(ControlCharacters.EscapeLine(line));
            var names = line.Split('/');
            var path = SyncPath.Parse(string.Join('/', names.Where(name => name is not ("" or "."))));
            if (!path.IsRoot)
                _listed.Add(path);
            if (isRecursive || names[^1] is "" or ".")
                _withContents.Add(path);
        }
    }

    public IReadOnlyList<string> Lines { get; }

    public bool IsRecursive { get; }

    public IEnumerable<SyncPath> Listed => _listed;

    public bool IsListed(SyncPath path) => _listed.Contains(path);

    public bool IsListedWithContents(SyncPath directory) => _withContents.Contains(directory);
}
