using Holdfast.Protection.Patterns;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Coverage;

/// <summary>How much a source holds, in ascending order.</summary>
internal enum ContentLevel
{
    /// <summary>Nothing, or only directories.</summary>
    None,

    /// <summary>Only empty files, marker files, symlinks and special files.</summary>
    NamesOnly,

    /// <summary>At least one byte of file content.</summary>
    Data,
}

/// <summary>What a backup saved of one source. Several threads set its flags; nothing clears them.</summary>
internal sealed class SourceTally(string path, string location)
{
    private bool _hasNames;
    private bool _hasData;

    /// <summary>Gets the absolute path of the source.</summary>
    public string Path => path;

    /// <summary>Gets its path in the snapshot.</summary>
    public string Location => location;

    /// <summary>Gets the type of the source, or null if it is missing.</summary>
    public NodeType? Type { get; init; }

    public bool HasExcluded { get; set; }

    public bool HasUnreadable { get; set; }

    public ContentLevel Level =>
        _hasData ? ContentLevel.Data
        : _hasNames ? ContentLevel.NamesOnly
        : ContentLevel.None;

    /// <remarks>A marker file is saved in place of its directory's data, so it must not pass for that data.</remarks>
    public static ContentLevel LevelOf(Node node, SourceFilter filter) =>
        node switch
        {
            { Type: NodeType.Directory } => ContentLevel.None,
            { Type: NodeType.File, Size: > 0 } when !filter.IfPresent.Any(tag => tag.FileName == node.Name) =>
                ContentLevel.Data,
            _ => ContentLevel.NamesOnly,
        };

    public void Add(Node node, SourceFilter filter)
    {
        if (_hasData)
            return;

        var level = LevelOf(node, filter);
        if (level == ContentLevel.Data)
            _hasData = true;
        else if (level == ContentLevel.NamesOnly)
            _hasNames = true;
    }
}
