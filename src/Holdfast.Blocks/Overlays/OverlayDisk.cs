using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.State;
using Holdfast.Linux.Native;
using Holdfast.Protection.Images;

namespace Holdfast.Blocks.Overlays;

/// <summary>
/// A writable disk: a qcow2 overlay on an image in a vault, or the target that it was mirrored to. Every request
/// passes through this class, also those on <see cref="NbdSocket"/>.
/// </summary>
public sealed partial class OverlayDisk : IBlockDevice
{
    private static readonly TimeSpan MonitorInterval = TimeSpan.FromMilliseconds(250);

    private readonly DiskRecord _record;
    private readonly ISparseImage? _base;
    private readonly OverlayFiles _files;
    private readonly ProblemLog _problems;
    private readonly TimeProvider _time;
    private readonly SpaceWatch _space;
    private readonly RequestGate _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource<HoldfastException> _failure = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    // Set while opening; null in DisposeAsync if that failed.
    private SocketDirectory _sockets = null!;
    private NbdServer _baseServer = null!;
    private StorageDaemon _daemon = null!;
    private NbdClient _client = null!;
    private NbdServer _server = null!;
    private string _node = "";

    /// <summary>Null once the disk has moved to <see cref="_movedTo"/>.</summary>
    private volatile ChangeBitmap? _changes;
    private volatile MirrorTarget? _movedTo;
    private ScratchDirectory? _temporary;
    private Task _monitoring = Task.CompletedTask;
    private volatile bool _equalsOverlay;
    private int _isDisposed;

    private OverlayDisk(
        DiskRecord record,
        ISparseImage? lower,
        long length,
        OverlayFiles files,
        ProblemLog problems,
        TimeProvider time
    )
    {
        (_record, _base, Length, _files, _problems, _time) = (record, lower, length, files, problems, time);
        _space = new(files.Disk, problems);
    }

    /// <summary>Gets the raw image under the overlay; null for a container, or a disk built from files.</summary>
    public StoredImage? Image { get; private init; }

    public bool IsOnContainer => _record.Format is not null;

    public int SectorSize => _record.SectorSize ?? StoredDisk.SmallSector;

    /// <summary>Gets the image's length, rounded up to whole sectors.</summary>
    public long Length { get; }

    /// <summary>Gets the Unix socket of the disk as an NBD export, whose writes wait for space.</summary>
    public string NbdSocket => _server.Path;

    /// <summary>Gets the size of the changes that exist only in the overlay, in whole 64 KiB clusters.</summary>
    public long ChangedBytes => _changes?.ChangedBytes ?? 0;

    /// <summary>Gets a task that completes only if the disk has failed for good.</summary>
    public Task<HoldfastException> Failure => _failure.Task;

    /// <summary>Gets the file or device that receives the writes.</summary>
    public string StoragePath => _movedTo?.Path ?? _files.Overlay;

    /// <summary>Gets whether the writes go to the overlay, and not to the target of a finished mirror.</summary>
    public bool HasOverlay => _movedTo is null;

    internal int DaemonId => _daemon.Process.Id;

    internal CancellationToken Closing => _closing.Token;

    public async ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await _gate.EnterAsync(cancellationToken);
        await CompleteAsync(_client.ReadAsync(offset, buffer, cancellationToken));
    }

    public async ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        _changes?.Mark(offset, data.Length); // Before the write, so that a backup never misses it.
        await _gate.EnterAsync(cancellationToken);
        await CompleteAsync(ClientForWrites().WriteAsync(offset, data, cancellationToken));
    }

    public async ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken)
    {
        _changes?.Mark(offset, length);
        await _gate.EnterAsync(cancellationToken);
        await CompleteAsync(ClientForWrites().ZeroAsync(offset, length, cancellationToken));
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        await _gate.EnterAsync(cancellationToken);
        await CompleteAsync(_client.FlushAsync(cancellationToken));
    }

    /// <summary>Flushes and closes the disk. An unfinished mirror restarts when the disk is next opened.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
            return;
        await _closing.CancelAsync();

        // The base goes first, so that no request waits for an unreachable vault.
        if (_baseServer is not null)
            await _baseServer.DisposeAsync();
        if (_base is not null)
            await _base.DisposeAsync();
        if (_server is not null)
            await _server.DisposeAsync();
        await _monitoring;
        await _operation.WaitAsync(); // Never released: later commands are cancelled.
        if (_client is not null)
            await CloseClientAsync();
        if (_daemon is not null)
            await _daemon.DisposeAsync();
        if (_mirror is { } mirror)
            await ReleaseAsync(mirror.Server, mirror.Target);
        _movedTo?.Dispose();
        _sockets?.Dispose();
        _temporary?.Dispose();
    }

    private async Task CloseClientAsync()
    {
        try
        {
            await _client.FlushAsync(CancellationToken.None);
        }
        catch (BlockDeviceException error) when (!Failure.IsCompleted)
        {
            NoteTargetFailure();
            _problems.Report(
                new(
                    ErrorKind.Unavailable,
                    "overlay.flush-failed",
                    $"{StoragePath} could not be flushed: {error.Message.TrimEnd('.')}.",
                    "Writes since the last successful flush may be lost."
                )
            );
        }
        catch (BlockDeviceException)
        {
            // The failure has been reported.
        }

        await _client.DisposeAsync();
    }

    // The caller has entered the gate. The overlay counts as outdated before the target first differs from it.
    private NbdClient ClientForWrites()
    {
        try
        {
            if (_equalsOverlay)
            {
                _files.Remove(_files.Unchanged);
                _equalsOverlay = false;
            }

            return _client;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _gate.Exit();
            throw new BlockDeviceException(Errno.InputOutput, error.Message, error);
        }
    }

    private async ValueTask CompleteAsync(ValueTask request)
    {
        try
        {
            await request;
        }
        catch (BlockDeviceException error)
        {
            if (error.Errno == Errno.NoSpace)
                _space.ReportFull(StoragePath);
            else
                NoteTargetFailure();
            throw;
        }
        finally
        {
            _gate.Exit();
        }
    }

    // A failback must not delete the overlay in favour of such a target.
    private void NoteTargetFailure()
    {
        try
        {
            if (!HasOverlay && !File.Exists(_files.TargetFailed))
                File.WriteAllBytes(_files.TargetFailed, []);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The request's own error is the one to report.
        }
    }

    private async Task MonitorAsync()
    {
        using var timer = new PeriodicTimer(MonitorInterval, _time);
        try
        {
            while (await timer.WaitForNextTickAsync(_closing.Token))
            {
                if (_daemon.Process.Exited.IsCompleted)
                    throw _daemon.Process.ExitError();

                _space.Poll(StoragePath, HasOverlay ? Length - ChangedBytes : 0);
                await PollMirrorAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // Disposed.
        }
        catch (HoldfastException error)
        {
            _failure.TrySetResult(error);
        }
    }
}
