namespace Holdfast.Volumes.Protocol;

/// <summary>The requests of protocol version 1. The README lists their fields.</summary>
internal enum Operation : byte
{
    Ping = 1,
    ReclaimOpen = 2,
    ReclaimLock = 3,
    Resume = 4,
    Goodbye = 5,
    Checkpoint = 6,
    Sync = 7,
    Open = 8,
    Close = 9,
    ReturnDelegations = 10,
    CachesDropped = 11,
    RecallDone = 12,

    Lock = 16,
    Unlock = 17,
    TestLock = 18,
    WaitForLock = 19,

    Lookup = 32,
    GetAttributes = 33,
    ReadLink = 34,
    Read = 35,
    Seek = 36,
    ReadDirectory = 37,
    GetXattr = 38,
    ListXattrs = 39,
    GetSpace = 40,
    ListDirectory = 41,
    GetPath = 42,

    Write = 64,
    Truncate = 65,
    Allocate = 66,

    MakeNode = 96,
    MakeDirectory = 97,
    Symlink = 98,
    Link = 99,
    Unlink = 100,
    RemoveDirectory = 101,
    Rename = 102,
    SetAttributes = 103,
    SetXattr = 104,
    RemoveXattr = 105,
}

internal static class OperationExtensions
{
    /// <summary>A data change is answered before it is durable, so the client keeps it for replay.</summary>
    public static bool ChangesData(this Operation operation) =>
        operation is >= Operation.Write and <= Operation.Allocate;

    /// <summary>A metadata change is durable before it is answered.</summary>
    public static bool ChangesMetadata(this Operation operation) =>
        operation is >= Operation.MakeNode and <= Operation.RemoveXattr;

    /// <summary>A change occupies a slot, whose record lets the server recognize a retry.</summary>
    public static bool IsChange(this Operation operation) => operation.ChangesData() || operation.ChangesMetadata();

    public static bool IsLocking(this Operation operation) =>
        operation is >= Operation.Lock and <= Operation.WaitForLock;

    public static bool CreatesName(this Operation operation) =>
        operation is >= Operation.MakeNode and <= Operation.Link;
}
