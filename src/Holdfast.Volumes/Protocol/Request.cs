using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

[Flags]
internal enum RequestOptions : ushort
{
    Append = 1,
    ClearSetId = 2,

    /// <summary>A data change that an earlier server answered.</summary>
    Replay = 4,
    DataOnly = 8,

    /// <summary>The client would cache the result. A server that grants no delegations ignores it.</summary>
    Delegate = 16,

    /// <summary>A write from a shared mapping, which does not wait for other nodes to drop their pages.</summary>
    Writeback = 32,

    /// <summary>On a resume: the client answers every <see cref="RecallKind"/>, not only the first two.</summary>
    AllRecalls = 64,

    /// <summary>The client's kernel gets or has pages of the file that a shared mapping could change.</summary>
    Mappable = 128,
}

/// <summary>The header of a request. An operation leaves the fields that it does not use at zero.</summary>
[StructLayout(LayoutKind.Sequential)]
internal record struct Request(Operation Operation, FileId File = default)
{
    /// <summary>The number of changes that a session can have unanswered.</summary>
    public const int Slots = 8;

    /// <summary>
    /// The mode of an <see cref="Operation.Allocate"/> that sets a new file's attributes without a commit. An older
    /// server refuses the replay of an unknown mode, but would drop the connection for that of an unknown operation.
    /// </summary>
    public const int DeferredAttributesMode = 1 << 30;

    public Operation Operation { get; set; } = Operation;
    public byte Slot { get; set; }
    public RequestOptions Options { get; set; }

    /// <summary>Gets or sets the flags of the system call.</summary>
    public int Flags { get; set; }

    /// <summary>Gets or sets a number that grows within a session. A retry has the same one.</summary>
    public ulong Id { get; set; }

    /// <summary>Gets or sets the file; for an operation with a name, its directory. Zero is the root.</summary>
    public FileId File { get; set; } = File;

    /// <summary>Gets or sets the target directory of a rename, or the existing file of a link.</summary>
    public FileId Other { get; set; }

    /// <summary>Gets or sets the client's number for an open file.</summary>
    public ulong Handle { get; set; }
    public long Offset { get; set; }
    public long Length { get; set; }
    public uint Mode { get; set; }
    public uint Umask { get; set; }
    public uint User { get; set; }
    public uint Group { get; set; }

    public readonly bool DefersAttributes => Operation == Operation.Allocate && Flags == DeferredAttributesMode;

    public readonly bool Has(RequestOptions option) => (Options & option) != 0;
}
