using System.Buffers;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Server;

/// <summary>The requests that change nothing, and can be repeated.</summary>
internal sealed unsafe class Queries(
    ExportedTree tree,
    OpenFiles open,
    Orphans orphans,
    MetadataChanges metadata,
    DataChanges data,
    Delegations delegations
)
{
    private const int MaxLinkBytes = 4096;

    // With their descriptions, these records stay below the size of the large object heap.
    private const int ListingBytes = 12 << 10;

    public Reply Answer(Seat seat, in Request request, ReadOnlySpan<byte> name, out Payload result)
    {
        result = default;
        var grantee = request.Has(RequestOptions.Delegate) ? seat : null;
        switch (request.Operation)
        {
            case Operation.GetAttributes:
                return Describe(request.File, grantee).ToReply();
            case Operation.Read:
                using (var lease = open.Use(request.File, write: false))
                {
                    result = Payload.Rent(LengthOf(request));
                    result = result.Take(lease.File.Read(result.Span, request.Offset));
                }

                return default;
            case Operation.Seek:
                using (var lease = open.Use(request.File, write: false))
                    return new() { Offset = Holes.Seek(lease.File, request.Offset, request.Flags) };
        }

        using var file = tree.Locate(request.File);
        if (request.Operation == Operation.Lookup)
            return Lookup(seat, request.File, file, Names.Component(name), grantee);
        if (request.Operation == Operation.ListDirectory)
            return List(request, file, seat, out result);
        var bytes = request.Operation switch
        {
            Operation.GetPath => tree.PathOf(file),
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

    /// <param name="grantee">The session that gets a delegation if it can.</param>
    public Description Describe(FileId id, Seat? grantee, bool mayBeEmpty = false)
    {
        if (open.TryUse(id, write: false, out var lease))
        {
            using (lease)
                return Describe(id, lease.File, grantee);
        }

        using var file = tree.Locate(id);
        var described = Describe(id, file, grantee);
        return mayBeEmpty && described.Grants != Grants.None && file.IsEmpty()
            ? described with
            {
                Grants = described.Grants | Grants.EmptyDirectory,
            }
            : described;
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

    private Description Describe(FileId id, BackingHandle file, Seat? grantee)
    {
        var isGranted = grantee is not null && delegations.TryGrant(grantee.Number, id);
        var attributes = orphans.Describe(id, file);

        // A client compares names byte by byte.
        return !isGranted || attributes.Links == 0 || (attributes.IsDirectory && file.IgnoresCase())
            ? new(id, attributes)
            : new(id, attributes, Grants.Metadata | (file.HasXattrs() ? Grants.None : Grants.NoXattrs));
    }

    private Reply Lookup(Seat seat, FileId directoryId, BackingHandle directory, byte[] name, Seat? grantee)
    {
        using var file = tree.IsHidden(directoryId, name) ? null : directory.Find(name);
        if (file is null)
            return new() { Error = Errno.NoSuchFile };
        metadata.CommitIfNew(directoryId, directory, name);
        var id = tree.Identify(file);
        data.Reveal(seat, id);
        return Describe(id, file, grantee).ToReply();
    }

    /// <summary>Returns <c>linux_dirent64</c> records. Their offsets are the disk's, so they survive a move.</summary>
    private byte[] ReadDirectory(in Request request, BackingHandle located)
    {
        using var directory = OpenAt(located, request.Offset);
        return ReadVisible(request.File, directory, LengthOf(request));
    }

    /// <summary>Returns a description and a record for each entry, and a count of 1 if the last is among them.</summary>
    private Reply List(in Request request, BackingHandle located, Seat grantee, out Payload result)
    {
        using var directory = OpenAt(located, request.Offset);
        var listing = new ArrayBufferWriter<byte>();
        for (ReadOnlySpan<byte> rest = ReadVisible(request.File, directory, ListingBytes); !rest.IsEmpty; )
        {
            var record = new DirectoryRecord(rest);
            var entry = record.IsDot ? default : DescribeEntry(request.File, located, [.. record.Name, 0], grantee);
            listing.Write(Wire.Bytes(entry));
            listing.Write(rest[..record.Length]);
            rest = rest[record.Length..];
        }

        result = new(listing.WrittenSpan.ToArray());
        return new() { Count = directory.ReadRecords(stackalloc byte[512]).IsEmpty ? 1 : 0 };
    }

    private Description DescribeEntry(FileId directoryId, BackingHandle directory, byte[] name, Seat grantee)
    {
        try
        {
            var found = Lookup(grantee, directoryId, directory, name, grantee);
            return Description.Of(found.File, found);
        }
        catch (FuseException)
        {
            return default; // A lookup of it reports the error.
        }
    }

    private static BackingHandle OpenAt(BackingHandle located, long offset)
    {
        var directory = located.Reopen(LibC.Directory | LibC.NoAccessTime);
        if (LibC.lseek(directory.Number, offset, 0) >= 0)
            return directory;
        using (directory)
            throw FuseException.Last();
    }

    private byte[] ReadVisible(FileId id, BackingHandle directory, int capacity)
    {
        var records = directory.ReadRecords(new byte[capacity]);
        for (var at = 0; at < records.Length; )
        {
            var record = new DirectoryRecord(records[at..]);
            if (tree.IsHidden(id, records[(at + DirectoryRecord.NameOffset)..]))
                return [.. records[..at], .. records[(at + record.Length)..]];
            at += record.Length;
        }

        return records.ToArray();
    }
}
