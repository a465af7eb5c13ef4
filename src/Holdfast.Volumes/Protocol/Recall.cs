namespace Holdfast.Volumes.Protocol;

/// <summary>The server's demand to stop caching something. It travels as a reply to no request.</summary>
/// <param name="IsOfPages">Whether it concerns the file's content instead of its metadata.</param>
/// <param name="Name">The name in this directory that is about to be removed or replaced, if any.</param>
internal sealed record Recall(long Id, FileId File, bool IsOfPages, byte[] Name)
{
    public const ulong ReplyId = ulong.MaxValue;

    public static Recall Of(in Reply reply, byte[] name) => new(reply.Sequence, reply.File, reply.Count != 0, name);

    public Reply ToReply() =>
        new()
        {
            Sequence = Id,
            File = File,
            Count = IsOfPages ? 1 : 0,
        };
}
