namespace Holdfast.Linux.Fuse;

/// <summary>The node that a request is about, and the caller.</summary>
/// <param name="Node">The file; for an operation with a name, its directory.</param>
/// <param name="User">The caller's file system user ID. Writeback and release have no caller.</param>
/// <param name="Interrupted">
/// Cancelled when the caller gets any handled or fatal signal, or the mount ends. Cancellation fails the call with
/// EINTR. A handler whose callers do not expect that from a file uses <paramref name="Stopping"/> instead.
/// </param>
/// <param name="Stopping">Cancelled when the mount ends.</param>
public readonly record struct FuseRequest(
    ulong Node,
    uint User,
    uint Group,
    uint Process,
    CancellationToken Interrupted,
    CancellationToken Stopping
);
