using Holdfast.Protection.Patterns;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>What a command takes from a snapshot. It decides what <c>latest</c> means, and when that stops.</summary>
public sealed record SnapshotUse
{
    /// <param name="directory">The directory that the snapshot must have; empty for any snapshot.</param>
    public SnapshotUse(string directory = "") => Directory = Rooted(directory).TrimEnd('/');

    public string Directory { get; }

    /// <summary>Gets whether the data is only looked at or tested, so that nothing stops the command.</summary>
    public bool IsInspection { get; init; }

    /// <summary>Gets the one file or directory that is taken, below <see cref="Directory"/>.</summary>
    public string Entry { get; init; } = "";

    /// <summary>Gets what is taken below <see cref="Directory"/>.</summary>
    public RestoreSelection Selection { get; init; } = RestoreSelection.All;

    /// <summary>Gets where on this machine the data goes, if it can replace what is there.</summary>
    public string? Target { get; init; }

    /// <summary>Whether anything at or below a path of the snapshot is taken.</summary>
    internal bool Includes(string path)
    {
        var top = ByteText.ToRecorded(Rooted($"{Directory}/{Entry}"));
        return PathParts.IsIn(top, path)
            || (PathParts.IsIn(path, top) && Selection.Reaches(path[top.TrimEnd('/').Length..]));
    }

    private static string Rooted(string path) => PathParts.Clean("/" + path);
}
