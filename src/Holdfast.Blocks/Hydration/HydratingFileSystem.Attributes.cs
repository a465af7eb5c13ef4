using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Blocks.Hydration;

internal sealed partial class HydratingFileSystem
{
    public override ValueTask<FuseStatus> GetAttributesAsync(FuseRequest request, ulong? handle)
    {
        using var file = nodes.Locate(request.Node);
        return new(StatusOf(nodes[request.Node], file));
    }

    public override async ValueTask<FuseStatus> SetAttributesAsync(FuseRequest request, FuseChanges changes)
    {
        var node = nodes[request.Node];
        using var file = nodes.Locate(request.Node);
        _changed.Add(node);
        if (changes.User is not null || changes.Group is not null)
            file.SetOwner(changes.User, changes.Group);
        if (changes.Mode is { } mode)
            file.SetMode(mode);
        if (changes.Size is { } size)
        {
            if (changes.ClearSetId)
                file.ClearSetId();
            await TruncateAsync(request, node, file, size);
        }

        if (changes.Accessed is not null || changes.Modified is not null)
            SetTimes(node, file, changes);
        node.NoteChange();
        return StatusOf(node, file);
    }

    public override ValueTask<byte[]?> GetXattrAsync(FuseRequest request, byte[] name)
    {
        using var file = nodes.Locate(request.Node);
        return new(file.GetXattr(name));
    }

    public override ValueTask<byte[]> ListXattrsAsync(FuseRequest request)
    {
        using var file = nodes.Locate(request.Node);
        return new(file.ListXattrs());
    }

    public override async ValueTask SetXattrAsync(FuseRequest request, FuseXattr xattr)
    {
        // Hydration would remove a capability, as every write does.
        var node = nodes[request.Node];
        _changed.Add(node);
        var length = xattr.Name.AsSpan().SequenceEqual("security.capability"u8) ? long.MaxValue : 0;
        if (length > 0)
        {
            await FetchAsync(request, node, 0, length);
            BeginChange(node, 0, length).Dispose();
        }

        using var file = nodes.Locate(request.Node);
        file.SetXattr(xattr.Name, xattr.Value, xattr.Flags, xattr.ClearSetGroupId);
    }

    public override ValueTask RemoveXattrAsync(FuseRequest request, byte[] name)
    {
        _changed.Add(nodes[request.Node]);
        using var file = nodes.Locate(request.Node);
        file.RemoveXattr(name);
        return default;
    }

    public override ValueTask<FuseSpace> GetSpaceAsync(FuseRequest request)
    {
        using var root = nodes.Locate(RootNode);
        return new(root.GetSpace());
    }

    private static FuseStatus StatusOf(BackingNode node, BackingHandle file) =>
        new(FuseAttributes.From(node.Pending?.Stat(file) ?? file.Stat()), CacheTime);

    private unsafe void SetTimes(BackingNode node, BackingHandle file, FuseChanges changes)
    {
        var unchanged = new LibC.Timespec { Nanoseconds = PendingFile.OmitTime };
        var times = stackalloc[] { changes.Accessed ?? unchanged, changes.Modified ?? unchanged };
        using var change = BeginChange(node, 0, 0);
        fixed (byte* path = file.Path)
            Check(LibC.utimensat(LibC.AtCurrentDirectory, path, (long*)times, 0));
    }
}
