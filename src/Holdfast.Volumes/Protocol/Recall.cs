using System.Runtime.CompilerServices;

namespace Holdfast.Volumes.Protocol;

/// <summary>The server's demand to correct a cache. It travels as a reply to no request.</summary>
internal sealed record Recall(RecallKind Kind, FileId File)
{
    public const ulong ReplyId = ulong.MaxValue;

    public long Id { get; init; }

    /// <summary>
    /// Gets the name in this directory that is about to be removed or replaced, or the name that a moved directory
    /// had in <see cref="FormerParent"/>. It may be empty.
    /// </summary>
    public byte[] Name { get; init; } = [];

    public FileId FormerParent { get; init; }

    public long Size { get; init; }

    public static Recall Of(in Reply reply, byte[] payload)
    {
        var kind = (RecallKind)reply.Count;
        var nameStart = kind == RecallKind.Location ? Unsafe.SizeOf<FileId>() : 0;
        return new(kind, reply.File)
        {
            Id = reply.Sequence,
            Size = reply.Offset,
            FormerParent = nameStart == 0 ? default : Wire.Read<FileId>(payload.AsSpan(..nameStart)),
            Name = payload[nameStart..],
        };
    }

    public Reply ToReply() =>
        new()
        {
            Sequence = Id,
            File = File,
            Count = (int)Kind,
            Offset = Size,
        };

    public Payload ToPayload() => new(Kind == RecallKind.Location ? [.. Wire.Bytes(FormerParent), .. Name] : Name);
}
