using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using static Holdfast.Blocks.Hydration.BackingHandle;

namespace Holdfast.Blocks.Hydration;

internal sealed partial class HydratingFileSystem
{
    private const int MaxXattrBytes = 64 * 1024;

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
            SetOwner(file, changes);
        if (changes.Mode is { } mode)
            file.SetMode(mode);
        if (changes.Size is { } size)
        {
            if (changes.ClearSetId)
                ClearSetId(file);
            await TruncateAsync(request, node, file, size);
        }

        if (changes.Accessed is not null || changes.Modified is not null)
            SetTimes(node, file, changes);
        return StatusOf(node, file);
    }

    public override unsafe ValueTask<byte[]?> GetXattrAsync(FuseRequest request, byte[] name)
    {
        using var file = nodes.Locate(request.Node);
        var value = GC.AllocateUninitializedArray<byte>(MaxXattrBytes);
        fixed (
            byte* path = file.Path,
                key = Terminated(name),
                bytes = value
        )
        {
            var length = LibC.getxattr(path, key, bytes, MaxXattrBytes);
            return length < 0 && Marshal.GetLastPInvokeError() == Errno.NoData
                ? default
                : new(value[..(int)Check(length)]);
        }
    }

    public override unsafe ValueTask<byte[]> ListXattrsAsync(FuseRequest request)
    {
        using var file = nodes.Locate(request.Node);
        var names = GC.AllocateUninitializedArray<byte>(MaxXattrBytes);
        fixed (
            byte* path = file.Path,
                bytes = names
        )
            return new(names[..(int)Check(LibC.listxattr(path, bytes, MaxXattrBytes))]);
    }

    public override async ValueTask SetXattrAsync(FuseRequest request, byte[] name, byte[] value, int flags)
    {
        // Hydration would remove a capability, as every write does.
        var node = nodes[request.Node];
        _changed.Add(node);
        var length = name.AsSpan().SequenceEqual("security.capability"u8) ? long.MaxValue : 0;
        if (length > 0)
        {
            await FetchAsync(request, node, 0, length);
            BeginChange(node, 0, length).Dispose();
        }

        SetXattr(request, name, value, flags);
    }

    public override unsafe ValueTask RemoveXattrAsync(FuseRequest request, byte[] name)
    {
        _changed.Add(nodes[request.Node]);
        using var file = nodes.Locate(request.Node);
        fixed (
            byte* path = file.Path,
                key = Terminated(name)
        )
            Check(LibC.removexattr(path, key));
        return default;
    }

    public override unsafe ValueTask<FuseSpace> GetSpaceAsync(FuseRequest request)
    {
        using var root = nodes.Locate(RootNode);
        var space = stackalloc ulong[16];
        Check(LibC.fstatfs(root.Number, (long*)space));
        return new(
            new FuseSpace(
                space[2],
                space[3],
                space[4],
                space[5],
                space[6],
                (uint)space[1],
                (uint)space[8],
                (uint)space[9]
            )
        );
    }

    private static FuseStatus StatusOf(BackingNode node, BackingHandle file) =>
        new(FuseAttributes.From(node.Pending?.Stat(file) ?? file.Stat()), CacheTime);

    private static unsafe void SetOwner(BackingHandle file, FuseChanges changes)
    {
        byte empty = 0;
        var (user, group) = (changes.User ?? uint.MaxValue, changes.Group ?? uint.MaxValue);
        Check(LibC.fchownat(file.Number, &empty, user, group, LibC.AtEmptyPath));
    }

    private unsafe void SetTimes(BackingNode node, BackingHandle file, FuseChanges changes)
    {
        var unchanged = new LibC.Timespec { Nanoseconds = PendingFile.OmitTime };
        var times = stackalloc[] { changes.Accessed ?? unchanged, changes.Modified ?? unchanged };
        using var change = BeginChange(node, 0, 0);
        fixed (byte* path = file.Path)
            Check(LibC.utimensat(LibC.AtCurrentDirectory, path, (long*)times, 0));
    }

    private unsafe void SetXattr(FuseRequest request, byte[] name, byte[] value, int flags)
    {
        using var file = nodes.Locate(request.Node);

        // The backing file system sees root, so it would keep a set-group-ID bit that this caller must lose.
        if (
            request.User != 0
            && name.AsSpan().SequenceEqual("system.posix_acl_access"u8)
            && file.Stat() is { IsRegularFile: true } stat
            && stat.Group != request.Group
        )
            file.SetMode(stat.Mode & ~SetGroupId);
        fixed (
            byte* path = file.Path,
                key = Terminated(name),
                bytes = value
        )
            Check(LibC.setxattr(path, key, bytes, (nuint)value.Length, flags));
    }
}
