using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>What a restore does with a file that already exists.</summary>
public enum OverwriteMode
{
    /// <summary>Compare its content and write the differences.</summary>
    Always,

    /// <summary>The same, but assume that a file with the snapshot's size and modification time has its content.</summary>
    IfChanged,

    /// <summary>Leave it alone unless the snapshot has a later modification time.</summary>
    IfNewer,

    /// <summary>Leave it alone.</summary>
    Never,
}

internal static class OverwriteRules
{
    /// <summary>Whether an existing entry must stay as it is, including its metadata.</summary>
    public static bool Protects(this OverwriteMode mode, Node node, FileStat? existing) =>
        existing is { } found
        && (
            mode == OverwriteMode.Never
            || (mode == OverwriteMode.IfNewer && Modified(node).CompareTo(found.Modified) <= 0)
        );

    /// <summary>Whether the content of an open file is taken as correct without reading it.</summary>
    public static bool Trusts(this OverwriteMode mode, Node node, Descriptor file) =>
        mode == OverwriteMode.IfChanged
        && FileStat.Of(file) is var found
        && found.Size == node.Size
        && found.Modified == Modified(node);

    private static (long, int) Modified(Node node) => (node.ModifiedAt.Seconds, node.ModifiedAt.Nanoseconds);
}
