using Holdfast.Blocks.Mounts;
using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;

namespace Holdfast.Blocks.Hydration;

/// <summary>Serves the targets of a built restore over FUSE, and hydrates them.</summary>
/// <remarks>The mounts hide the state directory, so everything in it is opened first.</remarks>
public sealed class InstantServer : IAsyncDisposable
{
    public const string ForeignFilesCode = "restore.foreign-files";

    private const string StopWaitingCode = "restore.stop-waiting";

    /// <summary>Each blocking call, such as a program's fsync, takes one.</summary>
    private const int Threads = 16;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly string _target;
    private readonly PinnedBlobSource _source;
    private readonly ProblemLog _problems;
    private readonly TimeProvider _time;
    private readonly PendingFiles _files;
    private readonly Descriptor _data;
    private readonly ClientActivity _clients;
    private readonly ChunkFetcher _fetcher;
    private readonly List<BackingNodes> _nodes = [];
    private readonly Stack<FuseMount> _mounts = [];
    private readonly List<(string Path, Descriptor Directory)> _bare = [];
    private FuseMount? _main;

    private InstantServer(InstantDirectory directory, PinnedBlobSource source, ProblemLog problems, TimeProvider time)
    {
        (_target, _source, _problems, _time) = (directory.Target, source, problems, time);
        _files = PendingFiles.Open(directory);
        _data = Descriptor.OpenToRead(LinuxPath.Of(directory.DataPath), directory: true);
        _clients = new(time);
        _fetcher = new(_files, source, _clients, problems, time);
    }

    public long DoneBytes => _files.DoneBytes;

    public long TotalBytes => _files.TotalBytes;

    /// <summary>Gets a task that completes when somebody else unmounts a target.</summary>
    public Task Unmounted => Task.WhenAny(_mounts.Select(mount => mount.Ended));

    private string DataPath => $"/proc/self/fd/{_data.Number}";

    public static async Task<InstantServer> MountAsync(
        InstantDirectory directory,
        PinnedBlobSource source,
        ProblemLog problems,
        TimeProvider time
    )
    {
        var server = new InstantServer(directory, source, problems, time);
        try
        {
            // The main target appears last and disappears first.
            foreach (var target in directory.RequireTargets().Reverse())
                await server.MountAsync(target);
            server._main = server._mounts.Peek();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns when it is on disk that the vault is no longer needed.</summary>
    /// <param name="bytesPerSecond">The limit of background hydration: null for none, 0 to pause it.</param>
    public async Task HydrateAsync(long? bytesPerSecond, CancellationToken cancellationToken)
    {
        var loop = new HydrationLoop(_target, _files, _clients, _source, _problems, _time, bytesPerSecond);
        await loop.RunAsync(cancellationToken);
        while (!TryMark(HydrationMarkers.Hydrated))
            await Task.Delay(RetryInterval, _time, cancellationToken);
        _problems.Resolve(HydrationErrors.DiskFullCode);
        _problems.Resolve(HydrationErrors.WriteFailedCode);
    }

    public void MarkUnpinned() => TryMark(HydrationMarkers.Unpinned);

    /// <summary>Unmounts the main target, which completes <see cref="Unmounted"/>, or changes nothing.</summary>
    /// <exception cref="HoldfastException"><c>recovery.in-use</c>.</exception>
    public async Task UnmountIfUnusedAsync()
    {
        try
        {
            foreach (var other in _mounts.Where(mount => mount != _main).ToList())
                await other.RequireUnusedAsync(_time);
            ReportForeignFiles();
            await _main!.UnmountIfUnusedAsync(_time);
        }
        catch (FuseMountException error) when (error.IsBusy)
        {
            throw MountErrors.InUse(error);
        }
    }

    /// <summary>Reports what a program wrote beneath a mount, through a directory that it had entered before.</summary>
    public void ReportForeignFiles()
    {
        lock (_bare)
        {
            foreach (var (path, directory) in _bare)
            {
                if (TargetDirectory.ListBare(directory) is { Count: > 0 } names)
                    _problems.Report(HydrationErrors.ForeignFiles(path, names));
            }
        }
    }

    /// <summary>Unmounts the targets. While files of one are open, it reports that and keeps serving.</summary>
    /// <param name="waitsForContainers">Whether open files count that were reached through another mount.</param>
    /// <param name="warn">Is told who loses the directory.</param>
    public async Task UnmountAsync(bool waitsForContainers, Action<string> warn)
    {
        while (_mounts.TryPeek(out var mount))
        {
            var users = mount.FindUsers();
            if ((waitsForContainers && users.Any(user => user.HasOpenFile)) || !await TryUnmountAsync(mount))
            {
                var message = $"The instant restore stops as soon as {mount.Path} is no longer in use.";
                var hint = users.Count > 0 ? $"It is used by {MountUser.Describe(users)}." : null;
                _problems.Report(new HoldfastException(ErrorKind.Conflict, StopWaitingCode, message, hint));
                await Task.Delay(RetryInterval, _time);
                continue;
            }

            _mounts.Pop();
            if (users.Count > 0)
                warn(
                    $"{mount.Path} was taken from {MountUser.Describe(users)}. Restart such programs to use it again."
                );
        }

        _problems.Resolve(StopWaitingCode);

        static async Task<bool> TryUnmountAsync(FuseMount mount)
        {
            try
            {
                await mount.UnmountAsync();
                return true;
            }
            catch (FuseMountException error) when (error.IsBusy)
            {
                return false;
            }
        }
    }

    /// <summary>Saves the progress after unmounting, and tells whether hydration is complete.</summary>
    public bool SaveProgress()
    {
        try
        {
            _files.Checkpoint();
        }
        catch (LinuxError error)
        {
            _problems.Report(HydrationErrors.WriteFailed(_target, error));
        }

        return _files.IsComplete && TryMark(HydrationMarkers.Hydrated);
    }

    public async ValueTask DisposeAsync()
    {
        while (_mounts.TryPop(out var mount))
            await mount.DisposeAsync();
        await _fetcher.DisposeAsync();
        _nodes.ForEach(nodes => nodes.Dispose());
        lock (_bare)
        {
            _bare.ForEach(target => target.Directory.Dispose());
            _bare.Clear();
        }

        _files.Dispose();
        _data.Dispose();
    }

    private async Task MountAsync(TargetDirectory target)
    {
        // A killed server may have left unsynced writes, and ChangedFiles assumes that there are none.
        using (var root = TargetRoot.Open(target.Path))
        {
            if (root.Sync() is { } failure)
                throw new IOException(failure);
        }

        _bare.Add((target.Path, Descriptor.OpenToRead(LinuxPath.Of(target.Path), directory: true)));
        var nodes = new BackingNodes(target.FilesPath, _files);
        _nodes.Add(nodes);
        var options = new FuseOptions(InstantMounts.Source, ReportUnexpected)
        {
            AllowOther = true,
            PosixAcls = true,
            ClearsPrivileges = true,
            Threads = Threads,
        };
        var files = new HydratingFileSystem(target.Path, nodes, _fetcher, _clients, _problems);
        _mounts.Push(await FuseMount.MountAsync(target.Path, files, options));
    }

    private void ReportUnexpected(Exception error) =>
        _problems.Report(
            new HoldfastException(
                ErrorKind.Unavailable,
                "restore.request-failed",
                $"A request to the instant restore at {_target} failed: {error.Message}"
            )
        );

    private bool TryMark(string marker)
    {
        try
        {
            if (!File.Exists(Path.Join(DataPath, marker)))
                HydrationMarkers.Set(DataPath, marker);
            return true;
        }
        catch (IOException error)
        {
            _problems.Report(HydrationErrors.WriteFailed(_target, new(Errno.Of(error), "write", error.Message)));
            return false;
        }
    }
}
