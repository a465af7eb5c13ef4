using System.Runtime.InteropServices;

namespace Holdfast.Linux.Fuse;

// The numbers and layouts of include/uapi/linux/fuse.h.
internal enum FuseOpcode : uint
{
    Lookup = 1,
    Forget = 2,
    GetAttr = 3,
    SetAttr = 4,
    ReadLink = 5,
    Symlink = 6,
    MkNod = 8,
    MkDir = 9,
    Unlink = 10,
    RmDir = 11,
    Rename = 12,
    Link = 13,
    Open = 14,
    Read = 15,
    Write = 16,
    StatFs = 17,
    Release = 18,
    Fsync = 20,
    SetXattr = 21,
    GetXattr = 22,
    ListXattr = 23,
    RemoveXattr = 24,
    Flush = 25,
    Init = 26,
    OpenDir = 27,
    ReadDir = 28,
    ReleaseDir = 29,
    FsyncDir = 30,
    GetLk = 31,
    SetLk = 32,
    SetLkW = 33,
    Create = 35,
    Interrupt = 36,
    BatchForget = 42,
    Fallocate = 43,
    ReadDirPlus = 44,
    Rename2 = 45,
    Lseek = 46,
}

[Flags]
internal enum FuseCapabilities : uint
{
    AsyncRead = 1 << 0,
    PosixLocks = 1 << 1,
    BigWrites = 1 << 5,
    DontMask = 1 << 6,
    FlockLocks = 1 << 10,
    AutoInvalidateData = 1 << 12,
    ReadDirPlus = 1 << 13,
    ReadDirPlusAuto = 1 << 14,
    AsyncDirectIO = 1 << 15,
    WritebackCache = 1 << 16,
    ParallelDirOps = 1 << 18,
    PosixAcl = 1 << 20,
    MaxPages = 1 << 22,
    HandleKillPrivV2 = 1 << 28,
    SetXattrExt = 1 << 29,
    InitExt = 1 << 30,
}

[Flags]
internal enum FuseCapabilities2 : uint
{
    DirectIOAllowMmap = 1 << 4,
}

[StructLayout(LayoutKind.Sequential, Size = 64)]
internal readonly record struct FuseInitOut(
    uint Major,
    uint Minor,
    uint MaxReadAhead,
    FuseCapabilities Capabilities,
    ushort MaxBackground,
    ushort CongestionThreshold,
    uint MaxWrite,
    uint TimeGranularity,
    ushort MaxPages,
    ushort MapAlignment,
    FuseCapabilities2 Capabilities2
);

[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FuseLockOut(long Start, long End, FuseLockType Type, uint Process);

[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FuseOutHeader(int Length, int Error, ulong Unique);

[StructLayout(LayoutKind.Sequential)]
internal readonly struct FuseEntryOut(in FuseEntry entry)
{
    public const int Size = 128;

    public readonly ulong Node = entry.Node;
    public readonly ulong Generation = entry.Generation;
    public readonly long EntrySeconds = entry.Timeout.Ticks / TimeSpan.TicksPerSecond;
    public readonly long AttributeSeconds = entry.Status.Timeout.Ticks / TimeSpan.TicksPerSecond;
    public readonly uint EntryNanoseconds = FuseAttrOut.NanosecondsOf(entry.Timeout);
    public readonly uint AttributeNanoseconds = FuseAttrOut.NanosecondsOf(entry.Status.Timeout);
    public readonly FuseAttributes Attributes = entry.Status.Attributes;
}

[StructLayout(LayoutKind.Sequential)]
internal readonly struct FuseAttrOut(in FuseStatus status)
{
    public readonly long Seconds = status.Timeout.Ticks / TimeSpan.TicksPerSecond;
    public readonly ulong Nanoseconds = NanosecondsOf(status.Timeout);
    public readonly FuseAttributes Attributes = status.Attributes;

    public static uint NanosecondsOf(TimeSpan time) =>
        (uint)(time.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);
}

[StructLayout(LayoutKind.Sequential)]
internal readonly struct FuseOpenOut(FuseOpened opened)
{
    public readonly ulong Handle = opened.Handle;
    public readonly ulong Flags = (ulong)opened.Caching;
}

[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FuseCreateOut(FuseEntryOut Entry, FuseOpenOut Opened);
