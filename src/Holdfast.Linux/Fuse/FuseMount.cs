using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Linux.Fuse;

/// <summary>A mounted <see cref="FuseFileSystem"/>. The serving process must never use its own mount.</summary>
public sealed class FuseMount : IAsyncDisposable
{
    /// <summary>The type of a Holdfast mount in the mount table, or its start if there is a subtype.</summary>
    public const string FileSystemType = FuseMounter.FileSystemType;

    private const int ConnectionAborted = 103;

    private const int IdleChecks = 8;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(10);

    private readonly FuseConnection _connection;
    private MountedFileSystem? _entry;
    private DetachedMount? _detached;

    private FuseMount(string path, FuseConnection connection) =>
        (Path, _connection, _entry) = (path, connection, TopmostAt(path));

    /// <summary>Gets the mount point, without symbolic links.</summary>
    public string Path { get; }

    /// <summary>Gets a task that completes when anyone has unmounted it and the last handler has returned.</summary>
    public Task Ended => _connection.Ended;

    public FuseNotifier Notifier => new(_connection);

    private bool IsAttached => !Ended.IsCompleted && _entry is not null && TopmostAt(Path) == _entry;

    /// <summary>Mounts a file system and serves it until it is unmounted or disposed.</summary>
    /// <exception cref="FuseMountException">It could not be mounted.</exception>
    public static async Task<FuseMount> MountAsync(string directory, FuseFileSystem files, FuseOptions options)
    {
        var path = Resolve(directory);
        var mount = new FuseMount(path, new(await FuseMounter.MountAsync(path, options), files, options));
        return await mount.StartAsync(options);
    }

    /// <summary>
    /// Serves a file system that is in no directory, so that nothing is left if this process is killed. Other
    /// processes reach it through <see cref="Path"/>. It needs root.
    /// </summary>
    /// <exception cref="FuseMountException">It could not be mounted.</exception>
    public static Task<FuseMount> MountDetachedAsync(FuseFileSystem files, FuseOptions options)
    {
        var (detached, device) = FuseMounter.MountDetached(options);
        return new FuseMount(detached.Path, new(device, files, options)) { _detached = detached }.StartAsync(options);
    }

    /// <summary>Tells whether a directory has a Holdfast mount whose process has died.</summary>
    public static unsafe bool IsDead(string directory)
    {
        // Unlike stat, statfs is never answered from the kernel's cache.
        var path = Resolve(directory);
        var result = stackalloc long[16];
        return TopmostAt(path)?.FileSystem.StartsWith(FileSystemType, StringComparison.Ordinal) == true
            && LibC.statfs(path, result) != 0
            && Marshal.GetLastPInvokeError() is Errno.NotConnected or ConnectionAborted;
    }

    /// <summary>Removes dead Holdfast mounts from a directory, and tells whether there was one.</summary>
    /// <exception cref="FuseMountException">One could not be removed.</exception>
    public static async Task<bool> ClearDeadAsync(string directory)
    {
        var found = false;
        for (; IsDead(directory); found = true)
            await FuseMounter.DetachAsync(Resolve(directory));
        return found;
    }

    /// <summary>Finds what uses the file system, in any mount namespace or through any bind mount.</summary>
    public IReadOnlyList<MountUser> FindUsers() => _entry is null || Ended.IsCompleted ? [] : MountUsers.Find(_entry);

    /// <exception cref="FuseMountException">It is in use.</exception>
    public async Task RequireUnusedAsync(TimeProvider time)
    {
        // A program that creates a mount namespace often drops the inherited mounts a moment later.
        for (var check = 1; FindUsers() is { Count: > 0 } users; check++)
        {
            if (check == IdleChecks || users.Any(user => user.HasOpenFile))
                throw FuseMountException.InUse(Path, MountUser.Describe(users));
            await Task.Delay(CheckInterval, time);
        }
    }

    /// <summary>Unmounts only if that ends the file system everywhere. Otherwise serving continues.</summary>
    /// <exception cref="FuseMountException">It is in use, or could not be unmounted.</exception>
    public async Task UnmountIfUnusedAsync(TimeProvider time)
    {
        await RequireUnusedAsync(time);
        var wasAttached = IsAttached;
        if (wasAttached)
            await FuseMounter.UnmountAsync(Path);

        // Not every user is visible. The kernel ends the connection only when the last mount is gone.
        if (await Ended.CompletesWithinAsync(CheckInterval, time))
            return;
        if (wasAttached && _connection.TryMountAgain(Path))
            _entry = TopmostAt(Path);
        else if (await Ended.CompletesWithinAsync(EndLimit, time))
            return;
        throw FuseMountException.InUse(
            Path,
            "a mount that no visible process has, such as an overlay or one in another PID namespace"
        );
    }

    /// <summary>Writes back dirty pages, unmounts and waits for the handlers. Other mounts of it get errors.</summary>
    /// <exception cref="FuseMountException">This mount is in use, or could not be unmounted. Serving continues.</exception>
    public async Task UnmountAsync()
    {
        if (IsAttached)
        {
            // Only the last unmount of a file system writes its dirty pages.
            await FuseMounter.SyncAsync(Path);
            await FuseMounter.UnmountAsync(Path);
        }

        _connection.Stop();
        await Ended;
    }

    /// <summary>Detaches the mount even if it is in use, and waits for the handlers. Open files get errors.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (IsAttached)
                await FuseMounter.DetachAsync(Path);
        }
        catch (FuseMountException) when (!IsAttached)
        {
            // Someone else unmounted it at the same time.
        }
        finally
        {
            _connection.Stop();
            await Ended;
            _detached?.Dispose();
        }
    }

    private async Task<FuseMount> StartAsync(FuseOptions options)
    {
        try
        {
            _connection.Start();
            if (_entry is not null)
                SetReadAhead(_entry.DeviceNumber, options.ReadAheadBytes);
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    private static MountedFileSystem? TopmostAt(string path) =>
        MountTable.Read().LastOrDefault(mount => mount.Target == path);

    // Without a final slash, realpath asks nothing of a file system that is mounted on the last component.
    private static string Resolve(string directory) =>
        MountTable.RealPath(System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(directory)));

    private static void SetReadAhead(string device, int bytes)
    {
        try
        {
            var kibibytes = (bytes >> 10).ToString(CultureInfo.InvariantCulture);
            File.WriteAllText($"/sys/class/bdi/{device}/read_ahead_kb", kibibytes);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It needs root and a writable /sys. The default is only slower.
        }
    }
}
