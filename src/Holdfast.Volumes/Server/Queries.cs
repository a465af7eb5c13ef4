using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Server;

/// <summary>The requests that change nothing, and can be repeated.</summary>
internal sealed unsafe class Queries(ExportedTree tree, OpenFiles open, Orphans orphans, MetadataChanges metadata)
{
    private const int MaxLinkBytes = 4096;

    public Reply Answer(in Request request, ReadOnlySpan<byte> name, out Payload result)
    {
        result = default;
        switch (request.Operation)
        {
            case Operation.GetAttributes:
                return new() { Attributes = Describe(request.File) };
            case Operation.Read:
                using (var lease = open.Use(request.File, write: false))
                {
                    result = Payload.Rent(LengthOf(request));
                    result = result.Take(lease.File.Read(result.Span, request.Offset));
                }

                return default;
            case Operation.Seek:
                using (var lease = open.Use(request.File, write: false))
                    return new() { Offset = Check(LibC.lseek(lease.File.Number, request.Offset, request.Flags)) };
        }

        using var file = tree.Locate(request.File);
        if (request.Operation == Operation.Lookup)
            return Lookup(request.File, file, Names.Component(name));
        var bytes = request.Operation switch
        {
            Operation.ReadLink => ReadLink(file),
            Operation.ReadDirectory => ReadDirectory(request, file),
            Operation.GetXattr => file.GetXattr(name),
            Operation.ListXattrs => file.ListXattrs(),
            Operation.GetSpace => Wire.Bytes(file.GetSpace()),
            _ => throw new FuseException(Errno.NotSupported),
        };
        result = new(bytes);
        return new() { Error = bytes is null ? Errno.NoData : 0 };
    }

    public FuseAttributes Describe(FileId id)
    {
        if (open.TryUse(id, write: false, out var lease))
        {
            using (lease)
                return orphans.Describe(id, lease.File);
        }

        using var file = tree.Locate(id);
        return orphans.Describe(id, file);
    }

    /// <summary>Reads without blocking, if all the data is in the page cache.</summary>
    public bool TryReadCached(in Request request, out Payload result)
    {
        result = default;
        if (request.Offset < 0 || !open.TryUse(request.File, write: false, out var lease))
            return false;
        using (lease)
        {
            result = Payload.Rent(LengthOf(request));
            fixed (byte* start = result.Span)
            {
                var vector = new LibC.BufferVector { Start = start, Length = (nuint)result.Length };
                if (
                    LibC.preadv2(lease.File.Number, &vector, 1, request.Offset, LibC.ReadWithoutWaiting)
                    == result.Length
                )
                    return true;
            }
        }

        result.Release();
        return false;
    }

    private static int LengthOf(in Request request) =>
        request.Length is >= 0 and <= Wire.MaxData
            ? (int)request.Length
            : throw new InvalidDataException($"A read cannot have {request.Length} bytes.");

    private static byte[] ReadLink(BackingHandle file)
    {
        var target = stackalloc byte[MaxLinkBytes];
        byte empty = 0;
        var length = (int)Check(LibC.readlinkat(file.Number, &empty, target, MaxLinkBytes));
        return new ReadOnlySpan<byte>(target, length).ToArray();
    }

    private Reply Lookup(FileId directoryId, BackingHandle directory, byte[] name)
    {
        using var file = tree.IsHidden(directoryId, name) ? null : directory.Find(name);
        if (file is null)
            return new() { Error = Errno.NoSuchFile };
        metadata.CommitIfNew(directoryId, directory, name);
        var id = tree.Identify(file);
        return new() { File = id, Attributes = orphans.Describe(id, file) };
    }

    /// <summary>Returns <c>linux_dirent64</c> records. Their offsets are the disk's, so they survive a move.</summary>
    private byte[] ReadDirectory(in Request request, BackingHandle located)
    {
        using var directory = located.Reopen(LibC.Directory | LibC.NoAccessTime);
        Check(LibC.lseek(directory.Number, request.Offset, 0));
        var records = new byte[LengthOf(request)];
        int length;
        fixed (byte* start = records)
            length = (int)Check(LibC.getdents64(directory.Number, start, (nuint)records.Length));
        for (var at = 0; at < length; )
        {
            var record = new DirectoryRecord(records.AsSpan(at));
            if (tree.IsHidden(request.File, records.AsSpan(at + DirectoryRecord.NameOffset)))
                return [.. records.AsSpan(0, at), .. records.AsSpan((at + record.Length)..length)];
            at += record.Length;
        }

        return records[..length];
    }
}
