using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Volumes;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>Keeps a mount's report current for the agent.</summary>
internal sealed class MountReporter(VolumeWorker worker, VolumeClient client, ServerConnector connector)
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    // Roles wait for the fence in a failover.
    private static readonly TimeSpan FenceInterval = TimeSpan.FromMilliseconds(20);

    private volatile TaskCompletionSource _woken = new();

    public void Wake() => _woken.TrySetResult();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var begun = worker.Time.GetTimestamp();
        for (MountReport? written = null; ; cancellationToken.ThrowIfCancellationRequested())
        {
            _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var report = Describe((long)(worker.Time.GetElapsedTime(begun) / HeartbeatInterval));
            if (report != written)
                TryWrite(written = report);
            var isBehind = report.FenceRevision < connector.Config.FenceRevision;
            if (isBehind)
                client.RefreshFenceRevision();
            await _woken
                .Task.WaitAsync(isBehind ? FenceInterval : HeartbeatInterval, worker.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A full /run must not end the mount. The agent takes a missing report for no news.
    private void TryWrite(MountReport report)
    {
        try
        {
            report.Write(worker.Files);
        }
        catch (IOException error)
        {
            if (File.Exists(worker.Files.Report))
                worker.Warn($"Roles cannot start here after a failover, because of this: {error.Message}");
            File.Delete(worker.Files.Report);
        }
    }

    private MountReport Describe(long heartbeat)
    {
        var status = client.Status;
        var problem = status.Reason ?? (client.IsStalled ? "The server does not answer." : null);
        return new(
            heartbeat,
            client.FenceRevision,
            problem,
            IsWaiting: problem is not null && status.State != VolumeClientState.Unavailable
        );
    }
}
