using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>
/// The handlers of a file system, called from several threads at once. Names are bytes, without a final zero.
/// Flags are those of the system call. To fail a request, throw <see cref="FuseException"/>.
/// </summary>
public abstract class FuseFileSystem
{
    public const ulong RootNode = 1;

    /// <summary>Finds a name, or returns <see cref="FuseEntry.Missing"/>.</summary>
    public abstract ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name);

    /// <summary>Takes back lookups. A node with none left is not used again. Unmounting forgets nothing.</summary>
    public virtual void Forget(ulong node, ulong lookups) { }

    public abstract ValueTask<FuseStatus> GetAttributesAsync(FuseRequest request, ulong? handle);

    public virtual ValueTask<FuseStatus> SetAttributesAsync(FuseRequest request, FuseChanges changes) =>
        throw NotImplemented();

    public virtual ValueTask<byte[]> ReadLinkAsync(FuseRequest request) => throw NotImplemented();

    public virtual ValueTask<(FuseEntry Entry, FuseOpened Opened)> CreateAsync(
        FuseRequest request,
        byte[] name,
        FuseCreation creation,
        int flags
    ) => throw NotImplemented();

    public virtual ValueTask<FuseEntry> MakeNodeAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        throw NotImplemented();

    public virtual ValueTask<FuseEntry> MakeDirectoryAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        throw NotImplemented();

    public virtual ValueTask<FuseEntry> SymlinkAsync(FuseRequest request, byte[] name, byte[] target) =>
        throw NotImplemented();

    public virtual ValueTask<FuseEntry> LinkAsync(FuseRequest request, byte[] name, ulong existingNode) =>
        throw NotImplemented();

    public virtual ValueTask RenameAsync(
        FuseRequest request,
        byte[] name,
        ulong newDirectory,
        byte[] newName,
        uint flags
    ) => throw NotImplemented();

    public virtual ValueTask UnlinkAsync(FuseRequest request, byte[] name) => throw NotImplemented();

    public virtual ValueTask RemoveDirectoryAsync(FuseRequest request, byte[] name) => throw NotImplemented();

    /// <summary>Opens a file. <c>O_TRUNC</c> arrives separately, as a change of size.</summary>
    public virtual ValueTask<FuseOpened> OpenAsync(FuseRequest request, int flags) => default;

    /// <summary>Fills the buffer and returns the count. A short read tells the kernel that the file ends.</summary>
    public abstract ValueTask<int> ReadAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer);

    /// <summary>Reads for the page cache, which <c>sendfile</c> and mappings use even with direct I/O.</summary>
    public virtual ValueTask<int> ReadPagesAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer) =>
        ReadAsync(request, handle, offset, buffer);

    public virtual ValueTask<int> WriteAsync(FuseRequest request, FuseWrite write) => throw NotImplemented();

    /// <summary>Called for each <c>close</c>, if it is implemented. It must release the owner's POSIX locks.</summary>
    public virtual ValueTask FlushAsync(FuseRequest request, ulong handle, ulong lockOwner) => throw NotImplemented();

    /// <summary>Returns a lock that conflicts, or one of type <see cref="FuseLockType.Unlocked"/>.</summary>
    public virtual ValueTask<FuseLock> TestLockAsync(FuseRequest request, ulong handle, FuseLock wanted) =>
        throw NotImplemented();

    /// <summary>Takes, changes or releases a lock. See <see cref="FuseOptions.HandlesLocks"/>.</summary>
    public virtual ValueTask SetLockAsync(FuseRequest request, ulong handle, FuseLock wanted, bool wait) =>
        throw NotImplemented();

    /// <summary>Makes a file durable. If it is not implemented, the kernel reports success.</summary>
    public virtual ValueTask SyncAsync(FuseRequest request, ulong handle, bool dataOnly) => throw NotImplemented();

    public virtual ValueTask AllocateAsync(FuseRequest request, ulong handle, int mode, long offset, long length) =>
        throw NotImplemented();

    /// <summary>Answers <c>SEEK_DATA</c> and <c>SEEK_HOLE</c>. If it is not implemented, files have no holes.</summary>
    public virtual ValueTask<long> SeekAsync(FuseRequest request, ulong handle, long offset, int whence) =>
        throw NotImplemented();

    public virtual ValueTask ReleaseAsync(FuseRequest request, ulong handle) => default;

    public virtual ValueTask<FuseOpened> OpenDirectoryAsync(FuseRequest request) => default;

    /// <summary>Adds entries from an offset: 0, or one given to the buffer before. Adding none ends the list.</summary>
    public abstract ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    );

    /// <inheritdoc cref="SyncAsync"/>
    public virtual ValueTask SyncDirectoryAsync(FuseRequest request, ulong handle, bool dataOnly) =>
        throw NotImplemented();

    public virtual ValueTask ReleaseDirectoryAsync(FuseRequest request, ulong handle) => default;

    /// <summary>Returns an extended attribute, or null if the file has none of this name.</summary>
    public virtual ValueTask<byte[]?> GetXattrAsync(FuseRequest request, byte[] name) => throw NotImplemented();

    /// <summary>Returns the names of the extended attributes, each followed by a zero.</summary>
    public virtual ValueTask<byte[]> ListXattrsAsync(FuseRequest request) => throw NotImplemented();

    public virtual ValueTask SetXattrAsync(FuseRequest request, FuseXattr xattr) => throw NotImplemented();

    public virtual ValueTask RemoveXattrAsync(FuseRequest request, byte[] name) => throw NotImplemented();

    public virtual ValueTask<FuseSpace> GetSpaceAsync(FuseRequest request) => new(new FuseSpace(0, 0, 0, 0, 0));

    private static FuseException NotImplemented() => new(Errno.NotImplemented);
}
