using Holdfast.Sync.Model;

namespace Holdfast.Sync.Endpoints;

/// <summary>Checks what a peer sent before anything is changed. <see cref="SyncPath"/> has checked the paths.</summary>
internal static class OperationValidator
{
    public static void Validate(SyncOperation operation)
    {
        if (FindMistake(operation, operation.Entry) is { } mistake)
            throw SyncErrors.InvalidData($"the operation on {operation.Entry.Path} {mistake}");
    }

    private static string? FindMistake(SyncOperation operation, SyncEntry entry)
    {
        var needsOrigin = operation.Kind is OperationKind.Copy or OperationKind.Move or OperationKind.HardLink;
        var kindFits = operation.Kind switch
        {
            OperationKind.SetMetadata => entry.Exists || entry.Kind == EntryKind.Deleted,
            OperationKind.CreateDirectory => entry.Kind == EntryKind.Directory,
            OperationKind.CreateSymlink => entry.Kind == EntryKind.Symlink,
            OperationKind.Delete => entry.Kind == EntryKind.Deleted,
            _ => entry.Kind == EntryKind.File && (needsOrigin || operation.Kind == OperationKind.Write),
        };
        var target = entry.LinkTarget.Span;
        if (entry.Path.IsRoot || !kindFits)
            return "does not fit its entry";
        if (
            entry.Size < 0
            || entry.Metadata.Mode > 0xFFF
            || entry.Version.Bytes.Length >= VersionVector.MaxReplicas * 16
        )
            return "has an invalid size, mode or version";
        if (entry.Kind == EntryKind.Symlink && (target.Length is 0 or > SyncPath.MaxLength || target.Contains((byte)0)))
            return "has an invalid symlink target";
        if (
            entry.Metadata.Attributes.Any(attribute =>
                attribute.Name.Length is 0 or > 255 || attribute.Name.Contains('\0', StringComparison.Ordinal)
            )
        )
            return "has an invalid attribute name";
        if (
            needsOrigin != operation.Origin.HasValue
            || (operation.Kind != OperationKind.Copy && operation.Origin?.Path == entry.Path)
        )
            return "has an invalid origin";
        if (
            operation.ConflictPath is { } conflict
            && (conflict.IsRoot || conflict == entry.Path || conflict.Parent != entry.Path.Parent)
        )
            return "has an invalid conflict name";
        return null;
    }
}
