using Holdfast.Blocks.Nbd;
using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Overlays;

/// <param name="IsReady">Whether the target has caught up, so that the mirror can be finished.</param>
public sealed record MirrorProgress(string Target, long DoneBytes, long TotalBytes, bool IsReady);

public sealed partial class OverlayDisk
{
    public const string MirrorFailedCode = "mirror.failed";

    /// <summary>Held by a backup, and by whatever starts, polls or ends a mirror.</summary>
    private readonly SemaphoreSlim _operation = new(1);
    private volatile RunningMirror? _mirror;

    /// <summary>Gets the progress of the mirror; null if there is none.</summary>
    public MirrorProgress? Mirror => _mirror?.Progress;

    /// <summary>Starts to copy the disk to a device or file, which then also receives every write.</summary>
    /// <exception cref="HoldfastException"><c>mirror.*</c> or <c>overlay.busy</c>.</exception>
    public Task StartMirrorAsync(string target, bool overwrite, CancellationToken cancellationToken) =>
        ExclusivelyAsync(
            async () =>
            {
                RequireNoMirror();
                if (_movedTo is { } moved)
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "mirror.finished",
                        $"Disk {_files.Disk} has already moved to {moved.Path}."
                    );
                await RunMirrorAsync(
                    MirrorTarget.OpenNew(MirrorTarget.Resolve(target, _files.Directory), Length, overwrite)
                );
                _problems.Resolve(MirrorFailedCode);
            },
            cancellationToken
        );

    /// <summary>Ends the mirror and continues on the overlay. The target is left as it is.</summary>
    public Task CancelMirrorAsync(CancellationToken cancellationToken) =>
        ExclusivelyAsync(
            async () =>
            {
                if (_mirror is { } mirror)
                    await DropMirrorAsync(mirror, hasJob: true);
                else if (!_problems.Current.Any(problem => problem.Code == MirrorFailedCode))
                    throw NoMirror();
                _problems.Resolve(MirrorFailedCode);
            },
            cancellationToken
        );

    /// <summary>Ends a ready mirror and continues on its target, also after a restart.</summary>
    public Task FinishMirrorAsync(CancellationToken cancellationToken) =>
        ExclusivelyAsync(
            async () =>
            {
                var mirror = _mirror ?? throw NoMirror();
                if (await _daemon.QueryJobAsync(mirror.Job) is { IsReady: false, HasConcluded: false })
                {
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "mirror.not-ready",
                        $"Disk {_files.Disk} is still being copied to {mirror.Target.Path}.",
                        "Wait until 'holdfast recovery show' reports the mirror as ready."
                    );
                }

                try
                {
                    await _gate.PauseAsync().WaitAsync(cancellationToken);
                    await MoveAsync(mirror, await SynchronizeAsync(mirror));
                }
                finally
                {
                    _gate.Resume();
                }
            },
            cancellationToken
        );

    /// <summary>Ends the job while no request runs, so that the target equals the overlay, and flushes it.</summary>
    /// <returns>The target as QEMU now opens it itself, because a disk that has moved must wait for it.</returns>
    private async Task<(string Node, NbdClient Client)> SynchronizeAsync(RunningMirror mirror)
    {
        string? node = null;
        var cause = await _daemon.CancelJobAsync(mirror.Job, force: false);
        try
        {
            if (cause is null)
            {
                await mirror.Writer.FlushAsync(CancellationToken.None);
                node = await AddTargetNodeAsync(mirror.Target);
                return (node, await _daemon.ExportAsync(node, writable: true));
            }
        }
        catch (Exception error) when (error is IOException or HoldfastException)
        {
            cause = error.Message;
        }

        var failure = ReportMirrorFailure(mirror.Target.Path, mirror.Writer.Failure ?? cause);
        await DropMirrorAsync(mirror, hasJob: false);
        if (node is not null)
            await _daemon.RemoveNodeAsync(node);
        throw failure;
    }

    /// <summary>Switches to the target. Requests stay paused until the rename is durable.</summary>
    private async Task MoveAsync(RunningMirror mirror, (string Node, NbdClient Client) target)
    {
        var overlay = _client;
        (_client, _mirror) = (target.Client, null);
        _equalsOverlay = await TryKeepOverlayAsync(overlay);
        await overlay.DisposeAsync();
        await mirror.Server.DisposeAsync();
        try
        {
            File.Move(_files.Mirroring, _files.Moved, overwrite: true); // A rename works on a full disk.
            DurableFolder.Sync(_files.Directory);
            (_node, _movedTo, _changes) = (target.Node, mirror.Target, null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is unknown which of the two a restart will use, so neither may accept another write.
            var failure = Unwritable(_files.Directory, error);
            _failure.TrySetResult(failure);
            await target.Client.DisposeAsync();
            mirror.Target.Dispose();
            throw failure;
        }
    }

    // A full disk must not prevent the move. There is then no way back.
    private async Task<bool> TryKeepOverlayAsync(NbdClient overlay)
    {
        try
        {
            await overlay.FlushAsync(CancellationToken.None);
            await File.WriteAllBytesAsync(_files.Unchanged, ReadOnlyMemory<byte>.Empty);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return File.Exists(_files.Unchanged);
        }
    }

    private async Task ExclusivelyAsync(Func<Task> operation, CancellationToken cancellationToken)
    {
        if (_isBackingUp)
            throw Busy("backed up", "Wait for the backup to finish.");
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Closing);
        await _operation.WaitAsync(linked.Token);
        try
        {
            await operation();
        }
        catch (Exception error)
            when (error is (IOException and not Devices.BlockDeviceException) or UnauthorizedAccessException)
        {
            throw Unwritable(_files.Directory, error);
        }
        finally
        {
            _operation.Release();
        }
    }

    private void RequireNoMirror()
    {
        if (_mirror is { } mirror)
            throw Busy($"mirrored to {mirror.Target.Path}", "Finish or cancel the mirror first.");
    }

    private HoldfastException Busy(string activity, string hint) =>
        new(ErrorKind.Conflict, "overlay.busy", $"Disk {_files.Disk} is being {activity}.", hint);

    private HoldfastException NoMirror() =>
        new(
            ErrorKind.Conflict,
            "mirror.not-running",
            $"Disk {_files.Disk} is not being mirrored.",
            "Start a mirror with 'holdfast recovery mirror'."
        );

    private HoldfastException ReportMirrorFailure(string target, string cause)
    {
        var error = new HoldfastException(
            ErrorKind.Unavailable,
            MirrorFailedCode,
            $"The mirror of disk {_files.Disk} to {target} failed: {cause.TrimEnd('.')}.",
            "The disk continues on its overlay, and the target is incomplete. Fix the cause and mirror again."
        );
        _problems.Report(error);
        return error;
    }

    private sealed record RunningMirror(
        MirrorTarget Target,
        MirrorWriter Writer,
        NbdServer Server,
        string Node,
        string Job,
        MirrorProgress Progress
    );
}
