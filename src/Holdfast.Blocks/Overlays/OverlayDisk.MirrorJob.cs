using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Overlays;

public sealed partial class OverlayDisk
{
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
        string? node = null;
        try
        {
            node = await AddTargetNodeAsync(target);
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
                    ["auto-dismiss"] = false,
                }
            );
            _mirror = new(target, node, job, new(target.Path, 0, Length, IsReady: false));
        }
        catch
        {
            using (target)
            {
                ForgetMirror();
                if (node is not null)
                    await _daemon.RemoveNodeAsync(node);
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
            if (job.HasConcluded)
            {
                // In this order, so that no status shows neither the mirror nor its failure.
                ReportMirrorFailure(mirror.Target.Path, job.Error ?? "the copy ended");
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
        using (mirror.Target)
        {
            if (hasJob)
                await _daemon.CancelJobAsync(mirror.Job, force: true);
            await _daemon.RemoveNodeAsync(mirror.Node);
        }
    }

    private void ForgetMirror()
    {
        File.Delete(_files.Mirroring);
        DurableFolder.Sync(_files.Directory);
    }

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
