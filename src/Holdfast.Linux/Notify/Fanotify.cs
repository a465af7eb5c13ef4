using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>fanotify(7) with inode marks. A key is a file system ID and a file handle, as events carry them.</summary>
/// <remarks>Only <see cref="TryCreate"/> needs privileges.</remarks>
public sealed unsafe class Fanotify : DirectoryNotifier
{
    internal const uint CloseOnExecAndNonBlocking = 0x1 | 0x2;
    internal const uint UnlimitedMarks = 0x20;
    internal const uint MarkAdd = 0x1;
    internal const uint EventOnChild = 0x08000000;
    private const uint ReportDirectoryAndName = 0x400 | 0x800;
    private const uint MarkRemove = 0x2;
    private const uint MarkFlush = 0x80;
    private const uint Access = 0x1;

    // The record after an event's header: type, padding, length, fsid, then struct file_handle and a name.
    private const byte DirectoryAndNameRecord = 2;
    private const byte DirectoryRecord = 3;
    private const int FsidLength = 8;
    private const int KeyHeaderLength = FsidLength + 8;
    private const int MaxHandleLength = 128;

    private Fanotify(int descriptor)
        : base(descriptor) { }

    public override string LimitName => "fs.fanotify.max_user_marks";

    /// <summary>Returns null without CAP_SYS_ADMIN, or before Linux 5.9.</summary>
    public static Fanotify? TryCreate()
    {
        var descriptor = LibC.fanotify_init(CloseOnExecAndNonBlocking | UnlimitedMarks | ReportDirectoryAndName, 0);
        return descriptor >= 0 ? new(descriptor) : null;
    }

    public override WatchResult Add(OpenDirectory directory, out string key)
    {
        key = "";
        var bytes = stackalloc byte[KeyHeaderLength + MaxHandleLength];
        var handle = bytes + FsidLength;
        (*(long*)bytes, *(int*)handle) = (directory.FileSystemId, MaxHandleLength);
        int mount;
        byte emptyPath = 0;
        if (LibC.name_to_handle_at(directory.Descriptor, &emptyPath, handle, &mount, LibC.AtEmptyPath) != 0)
            return WatchResult.Unsupported;
        if (
            LibC.fanotify_mark(Descriptor, MarkAdd, Changes | IsDirectory | EventOnChild, directory.Descriptor, null)
            != 0
        )
            return Marshal.GetLastPInvokeError() == Errno.NoSpace ? WatchResult.LimitReached : WatchResult.Unsupported;

        key = Encoding.Latin1.GetString(bytes, KeyHeaderLength + *(int*)handle);
        return WatchResult.Added;
    }

    public override void Remove(string key) { } // Removing a mark takes a path, and the directory has left its own.

    public override void RemoveAll(IEnumerable<string> keys) =>
        _ = LibC.fanotify_mark(Descriptor, MarkFlush, 0, LibC.AtCurrentDirectory, null);

    // Clearing a bit that was never set changes nothing, and fails only if there is no mark.
    public override bool IsWatching(OpenDirectory directory) =>
        LibC.fanotify_mark(Descriptor, MarkRemove, Access, directory.Descriptor, null) == 0;

    private protected override int Decode(ReadOnlySpan<byte> events, ChangeReceiver receiver)
    {
        var length = MemoryMarshal.Read<int>(events);
        var kind = KindOf(MemoryMarshal.Read<uint>(events[8..]));
        var record = events[MemoryMarshal.Read<ushort>(events[6..])..length];
        if (record is not [DirectoryAndNameRecord or DirectoryRecord, ..])
        {
            receiver(ChangeKinds.Lost, "", []);
            return length;
        }

        var body = record[4..MemoryMarshal.Read<ushort>(record[2..])];
        var keyLength = KeyHeaderLength + MemoryMarshal.Read<int>(body[FsidLength..]);
        var name = record[0] == DirectoryAndNameRecord ? UpToNul(body[keyLength..]) : [];
        receiver(kind, Encoding.Latin1.GetString(body[..keyLength]), name.SequenceEqual("."u8) ? [] : name);
        return length;
    }
}
