using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;

namespace Holdfast.Volumes.Protocol;

/// <summary>The header of a reply.</summary>
[StructLayout(LayoutKind.Sequential)]
internal record struct Reply
{
    public ulong Id { get; set; }

    /// <summary>Gets or sets the errno, or 0.</summary>
    public int Error { get; set; }

    /// <summary>Gets or sets the number of bytes written.</summary>
    public int Count { get; set; }

    /// <summary>Gets or sets the checkpoint: no data change up to this sequence number may be replayed.</summary>
    public long Checkpoint { get; set; }

    /// <summary>Gets or sets the sequence number of a data change, or the last one that a sync covers.</summary>
    public long Sequence { get; set; }

    /// <summary>Gets or sets where a write began or a seek ended.</summary>
    public long Offset { get; set; }
    public FileId File { get; set; }
    public FuseAttributes Attributes { get; set; }
}
