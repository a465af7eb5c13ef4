using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>
/// Keeps a bad sector that a resync meets from detaching the source (ADR 174). DRBD may pass errors on only while the
/// resync runs, so the resync is held until that is set.
/// </summary>
internal sealed class ResyncGuard(DrbdDevice device) : IDisposable
{
    private KernelLog? _log;

    /// <summary>Detaches a source on which a write has failed. DRBD would go on reading the old block.</summary>
    /// <returns>Whether a write has failed, until <see cref="ForgetFailure"/> is called.</returns>
    public async Task<bool> DetachIfWriteFailedAsync(DiskReplica copy, CancellationToken stop)
    {
        // The write may have failed while no agent was running.
        if (_log is null && device.PassesErrorsSince is { } position)
            _log = KernelLog.TryOpen(position);
        if (_log?.HasReported($"{Path.GetFileName(device.DevicePath)}: local WRITE IO error") == true)
            device.CopyWithFailedWrite = copy.Id;
        var hasFailed = device.CopyWithFailedWrite == copy.Id;
        if (hasFailed && device.Read() is { Disk: not DrbdDisk.Diskless })
            await device.DetachAsync(stop);
        return hasFailed;
    }

    /// <summary>Call this once the cluster has recorded the copy as failed.</summary>
    public void ForgetFailure() => device.CopyWithFailedWrite = null;

    /// <summary>Call this before a connection is made.</summary>
    public Task PrepareAsync(ReplicaFacts facts, CancellationToken stop) =>
        IsSource(facts) && device.Read() is { IsResyncHeld: false }
            ? device.HoldResyncAsync(hold: true, stop)
            : Task.CompletedTask;

    public async Task FollowAsync(ReplicaFacts facts, DrbdState drbd, CancellationToken stop)
    {
        var isRunning = drbd is { Link: DrbdLink.SyncSource, PeerDisk: DrbdDisk.Inconsistent };
        if (isRunning)
            _log ??= KernelLog.TryOpen();
        var mayPassErrors = isRunning && _log is not null;
        if (mayPassErrors != drbd.PassesErrors)
            await (mayPassErrors ? device.PassErrorsAsync(_log!.Position, stop) : device.DetachOnErrorsAsync(stop));
        else if (!isRunning)
            Dispose();
        var hold = IsSource(facts) && !isRunning && !drbd.IsMirrored;
        if (hold != drbd.IsResyncHeld)
            await device.HoldResyncAsync(hold, stop);
    }

    public void Dispose()
    {
        _log?.Dispose();
        _log = null;
    }

    private static bool IsSource(ReplicaFacts facts) =>
        facts is { Own.State: ReplicaState.Current, Peer.State: ReplicaState.Outdated };
}
