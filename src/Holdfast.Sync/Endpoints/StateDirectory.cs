using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>The directory with one sync's index, epoch and partial files.</summary>
internal sealed class StateDirectory(Descriptor directory, TreeRoot root, bool isInTree) : IDisposable
{
    public const string ParentName = "sync";

    private const string LockName = "lock";
    private const string EpochName = "epoch";
    private const int EpochFormat = 1;

    private Descriptor? _lock;
    private DiskStat _lockStat;

    public Descriptor Directory => directory;

    /// <summary>Gets the name in its parent, if it was acquired.</summary>
    public string Name { get; private init; } = "";

    public bool IsInTree => isInTree;

    /// <summary>Gets a number that changes when the state or the tree is copied or restored from a backup.</summary>
    public long Home => HomeOf(directory, root.Directory);

    public static long HomeOf(Descriptor state, Descriptor root) => Identify(state) ^ (Identify(root) << 1);

    public static bool ExistsIn(Descriptor parent, string syncId, string tree = ".")
    {
        try
        {
            using var found = OwnDirectory.TryOpen(parent, $"{tree}/{PathOf(syncId)}", LibC.Directory | LibC.PathOnly);
            return found is not null;
        }
        catch (LinuxError)
        {
            return false;
        }
    }

    /// <summary>
    /// Whether a process has the tree's index open. This tests SQLite's lock, because a byte-range lock is visible on
    /// both sides of a share, and <c>flock</c> is not.
    /// </summary>
    public static bool IsOpenIn(Descriptor parent, string syncId, string tree = ".")
    {
        try
        {
            using var state = OwnDirectory.TryOpen(parent, $"{tree}/{PathOf(syncId)}", LibC.Directory | LibC.PathOnly);
            var index = new Location(state!, FileIndex.FileName);

            // A copy that was made with hard links shares the original's lock.
            if (state is null || index.TryStat() is not { Kind: EntryKind.File, Links: 1 })
                return false;
            using var file = index.OpenToRead();
            return IsWriteLocked(file);
        }
        catch (LinuxError)
        {
            return false;
        }
    }

    /// <summary>Creates and locks it. A source that cannot be written uses the cache directory.</summary>
    public static StateDirectory Acquire(TreeRoot root, OpenRequest request, EndpointOptions options)
    {
        try
        {
            if (request.Writable || !options.PrefersCache)
                return Lock(
                    OwnDirectory.Ensure(root.Directory, OwnDirectory.Top, ParentName, request.SyncId),
                    request.SyncId,
                    root,
                    true
                );
        }
        catch (LinuxError error) when (!request.Writable && IsForbidden(error)) { }

        const UnixFileMode Private = (UnixFileMode)OwnDirectory.DirectoryMode;
        var path = CachePath(root, request.SyncId, options);
        System.IO.Directory.CreateDirectory(path, Private);
        return Lock(Descriptor.OpenToRead(LinuxPath.Of(path), directory: true), Path.GetFileName(path), root, false);
    }

    /// <summary>Takes over and locks another sync's directory. Returns null if that sync is running.</summary>
    public static StateDirectory? TryLock(Descriptor directory, TreeRoot root)
    {
        var state = new StateDirectory(directory, root, isInTree: false);
        var isLocked = false;
        try
        {
            isLocked = TryLock(state.OpenLock());
            return isLocked ? state : null;
        }
        finally
        {
            if (!isLocked)
                state.Dispose();
        }
    }

    /// <summary>Opens it without the lock, only to read. Returns null if there is none.</summary>
    public static StateDirectory? TryPeek(TreeRoot root, string syncId, EndpointOptions options)
    {
        if (
            !options.PrefersCache
            && ExistsIn(root.Directory, syncId)
            && OwnDirectory.TryOpen(root.Directory, PathOf(syncId), LibC.PathOnly) is { } found
        )
            return new(found, root, true);
        var path = CachePath(root, syncId, options);
        return Path.Exists(path) ? new(Descriptor.OpenToRead(LinuxPath.Of(path), directory: true), root, false) : null;
    }

    /// <summary>Throws if the tree's <c>.holdfast</c> is gone, as when someone is deleting the whole tree.</summary>
    public void Verify(string syncId)
    {
        if (!isInTree)
            return;
        using var current = OwnDirectory.TryOpen(root.Directory, $"{PathOf(syncId)}/{LockName}", LibC.PathOnly);
        if (current is null || !DiskStat.Of(current).IsSameFile(_lockStat))
            throw SyncErrors.RootUnavailable(root.Name, "its .holdfast directory was removed or replaced");
    }

    public long ReadEpoch()
    {
        using var file = OwnDirectory.TryOpen(directory, EpochName, LibC.NonBlocking);
        if (file is null)
            return 0;
        Span<byte> buffer = stackalloc byte[64];
        var fields = Encoding.ASCII.GetString(buffer[..file.Read(buffer, 0)]).TrimEnd().Split(' ');
        if (long.TryParse(fields[0], CultureInfo.InvariantCulture, out var format) && format > EpochFormat)
            throw EndpointErrors.NewerFormat($"The sync epoch in {root.Name}", format, EpochFormat);
        return
            format == EpochFormat
            && fields is [_, var text]
            && long.TryParse(text, CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : throw EndpointErrors.IndexFailed(
                root.Name,
                "its file 'epoch' is damaged; stop the sync and delete the file"
            );
    }

    public void WriteEpoch(long epoch)
    {
        var next = new Location(directory, EpochName + ".new");
        next.Unlink();
        using (var file = next.Open(LibC.WriteOnly | LibC.Create | LibC.Exclusive, OwnDirectory.FileMode))
        {
            file.Write(
                Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{EpochFormat} {epoch}\n")),
                0
            );
            FileSync.Flush(file);
        }

        next.MoveToUnused(new(directory, EpochName));
        FileSync.Flush(directory);
    }

    /// <summary>Keeps a damaged index for inspection, in place of the last one.</summary>
    public void SetIndexAside()
    {
        foreach (var name in (ReadOnlySpan<string>)[FileIndex.LogName, FileIndex.FileName])
        {
            if (new Location(directory, name) is var file && file.TryStat() is not null)
                file.MoveToUnused(new(directory, name + ".damaged"));
        }
    }

    /// <summary>Removes all that it contains. The lock goes last, so that no sync starts before.</summary>
    public void Clear()
    {
        var lockFile = new Location(directory, LockName);
        foreach (var entry in OwnDirectory.List(directory).Where(entry => !entry.Name.SequenceEqual(lockFile.Name)))
            StagingArea.DiscardWithContents(entry);
        lockFile.Unlink();
    }

    public void Dispose()
    {
        if (_lock is { IsClosed: false })
            AdvisoryLock.Release(_lock);
        _lock?.Dispose();
        directory.Dispose();
    }

    private static string PathOf(string syncId) => $"{OwnDirectory.Top}/{ParentName}/{syncId}";

    private static unsafe bool IsWriteLocked(Descriptor file)
    {
        const int GetOpenFileLock = 36;
        const short WriteLock = 1;

        // A struct flock of zeros asks what prevents a read lock on the whole file.
        var query = stackalloc long[4] { 0, 0, 0, 0 };
        return LibC.fcntl_lock(file.Number, GetOpenFileLock, query) == 0 && *(short*)query == WriteLock;
    }

    private static bool IsForbidden(LinuxError error) =>
        error.Number is Errno.ReadOnlyFileSystem or Errno.AccessDenied or Errno.NotPermitted;

    private static long Identify(Descriptor directory) =>
        VolumeStat.Of(directory).IsNative ? DiskStat.Of(directory).Fingerprint : 0;

    internal static string CachePath(TreeRoot root, string syncId, EndpointOptions options)
    {
        var home = Environment.GetFolderPath(
            Environment.SpecialFolder.UserProfile,
            Environment.SpecialFolderOption.DoNotVerify
        );
        var cache = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is ['/', ..] set
            ? set
            : Path.Join(home, ".cache");
        var name = BlobId.Of(ByteText.Encode($"{syncId}/{root.Path}")).ToString()[..32];
        return Path.Join(options.CacheDirectory ?? Path.Join(cache, "holdfast", "sync"), name);
    }

    private static StateDirectory Lock(Descriptor directory, string name, TreeRoot root, bool isInTree)
    {
        var state = new StateDirectory(directory, root, isInTree) { Name = name };
        try
        {
            state.Lock();
            return state;
        }
        catch
        {
            state.Dispose();
            throw;
        }
    }

    private Descriptor OpenLock()
    {
        // Whoever can write the index decides which owners and modes this account sends to its peers.
        OwnDirectory.RequireOwner(directory);
        foreach (var name in (ReadOnlySpan<string>)[FileIndex.FileName, FileIndex.LogName, EpochName])
        {
            using var file = OwnDirectory.TryOpen(directory, name, LibC.PathOnly);
            if (file is not null)
                OwnDirectory.RequireOwner(file);
        }

        _lock = new Location(directory, LockName).Open(LibC.ReadWrite | LibC.Create, OwnDirectory.FileMode);
        _lockStat = DiskStat.Of(_lock);
        return _lock;
    }

    private void Lock()
    {
        var file = OpenLock();

        // The process of the previous connection may still be exiting.
        for (var attempt = 0; !TryLock(file); attempt++)
        {
            if (attempt == 50)
                throw EndpointErrors.Busy(root.Name);
            Thread.Sleep(20);
        }
    }

    private static bool TryLock(Descriptor file)
    {
        try
        {
            return AdvisoryLock.TryAcquire(file, LockName);
        }
        catch (IOException error)
        {
            throw new LinuxError(error.HResult, "flock");
        }
    }
}
