using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

internal enum ChangeState : byte
{
    None,

    /// <summary>An append has its offset, but its data may be missing.</summary>
    Appending,
    Done,
}

/// <summary>The outcome of the latest change in a slot.</summary>
/// <param name="Sequence">The sequence number of a data change, or 0.</param>
/// <param name="Seat">
/// Makes the records of two seats differ. ext4 shares equal ones, and needs space to separate them.
/// </param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct ChangeRecord(
    ulong RequestId,
    long Sequence = 0,
    long Offset = 0,
    FileId File = default,
    int Count = 0,
    int Error = 0,
    uint Mode = 0,
    ushort Seat = 0,
    ChangeState State = ChangeState.Done,
    bool IsAppend = false
)
{
    /// <summary>Returns the reply, with the attributes that remain true if the file is deleted.</summary>
    public Reply ToReply() =>
        new()
        {
            Error = Error,
            Count = Count,
            Sequence = Sequence,
            Offset = Offset,
            File = File,
            Attributes = new FuseAttributes { Mode = Mode },
        };
}
