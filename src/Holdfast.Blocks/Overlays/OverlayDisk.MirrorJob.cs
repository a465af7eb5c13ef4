using Holdfast.Blocks.Nbd;

namespace Holdfast.Blocks.Overlays;

public sealed partial class OverlayDisk
{
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(2);

    private async Task RestartMirrorAsync()
    {
        if (_movedTo is not null || ReadRecord(_files.Mirroring) is not { } record)
            return;
        try
        {
            await RunMirrorAsync(MirrorTarget.OpenInterrupted(record, Length), isRecorded: true);
        }
        catch (HoldfastException error)
        {
            ForgetMirror();
            ReportMirrorFailure(record.Target!, error.Message);
        }
    }

    private async Task RunMirrorAsync(MirrorTarget target, bool isRecorded = false)
    {
        var (node, server) = (default(string), default(NbdServer));
        try
        {
            var writer = new MirrorWriter(target.AsDevice(Length, _time), _time);
            server = new(_sockets.PathOf("mirror"), writer);

            // Without "discard", QEMU zeroes the target in small requests, which a write need not wait for.
            var options = StorageDaemon.NbdOptions(server.Path);
            options["read-only"] = false;
            node = await _daemon.AddNodeAsync(options);
            if (!isRecorded)
                OverlayFiles.Write(
                    _files.Mirroring,
                    _record with
                    {
                        Target = target.Path,
                        TargetIdentity = target.Identity,
                    }
                );

            // In write-blocking mode the copy converges however fast the disk is written.
            var job = await _daemon.StartJobAsync(
                "blockdev-mirror",
                new()
                {
                    ["device"] = _node,
                    ["target"] = node,
                    ["sync"] = "full",
                    ["copy-mode"] = "write-blocking",
                    ["buf-size"] = MirrorWriter.BatchBytes,
                    ["auto-dismiss"] = false,
                }
            );
            _mirror = new(target, writer, server, node, job, new(target.Path, 0, Length, IsReady: false));
        }
        catch
        {
            try
            {
                ForgetMirror();
                if (node is not null)
                    await _daemon.RemoveNodeAsync(node);
            }
            finally
            {
                await ReleaseAsync(server, target);
            }

            throw;
        }
    }

    private async Task PollMirrorAsync()
    {
        if (_mirror is null || !await _operation.WaitAsync(TimeSpan.Zero))
            return;
        try
        {
            if (_mirror is not { } mirror)
                return;
            var job = await _daemon.QueryJobAsync(mirror.Job);
            _closing.Token.ThrowIfCancellationRequested(); // Closing fails the job, which must still restart later.
            mirror.Writer.FlushInBackground();
            if (job.HasConcluded || mirror.Writer.Failure is not null)
            {
                // In this order, so that no status shows neither the mirror nor its failure.
                ReportMirrorFailure(mirror.Target.Path, mirror.Writer.Failure ?? job.Error ?? "the copy ended");
                await DropMirrorAsync(mirror, hasJob: true);
                return;
            }

            // QEMU's total grows with every write, so it is scaled to the disk.
            var done = job.IsReady ? Length : (long)((double)job.Done / Math.Max(1, job.Total) * Length);
            _mirror = mirror with { Progress = new(mirror.Target.Path, done, Length, job.IsReady) };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(_files.Directory, error);
        }
        finally
        {
            _operation.Release();
        }
    }

    private async Task DropMirrorAsync(RunningMirror mirror, bool hasJob)
    {
        ForgetMirror(); // First, so that a restart cannot overwrite a target that was released.
        _mirror = null;
        try
        {
            if (hasJob)
                await _daemon.CancelJobAsync(mirror.Job, force: true);
            await _daemon.RemoveNodeAsync(mirror.Node);
        }
        finally
        {
            await ReleaseAsync(mirror.Server, mirror.Target);
        }
    }

    // Closing a device waits for its writes. It stays claimed until then, so no new mirror can mix with them.
    private async Task ReleaseAsync(NbdServer? server, MirrorTarget target)
    {
        if (server is not null)
            await server.DisposeAsync();
        await Task.WhenAny(Task.Run(target.Dispose), Task.Delay(CloseLimit, _time));
    }

    private void ForgetMirror() => _files.Remove(_files.Mirroring);

    private Task<string> AddTargetNodeAsync(MirrorTarget target) =>
        _daemon.AddNodeAsync(
            new()
            {
                ["driver"] = "raw",
                ["size"] = Length,
                ["discard"] = "unmap",
                ["file"] = StorageDaemon.FileOptions(target.Path, target.IsDevice),
            }
        );
}
