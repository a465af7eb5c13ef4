using System.ComponentModel;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>Reads the evidence about an attached copy, without letting a slow device hold up a failover.</summary>
internal sealed class EvidenceSampler(TimeProvider time)
{
    /// <summary>The interval between checkpoints, each of which may be a commit.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(2);

    private Task<CopyEvidence>? _reading;
    private (long At, bool IsPrimary, bool IsRewriting)? _last;

    public bool IsDue(ReplicaFacts facts) =>
        facts is { Disk.HasEvidence: true, Own.State: ReplicaState.Current, Drbd: { IsPeerPrimary: false } drbd }
        && (
            _last is not var (at, wasPrimary, wasRewriting)
            || (wasPrimary, wasRewriting) != (drbd.IsPrimary, facts.IsRewriting)
            || time.GetElapsedTime(at) > Interval
        );

    /// <summary>Returns null if the device fails or does not answer in time.</summary>
    public async Task<CopyEvidence?> TryReadAsync(ReplicaFacts facts, CancellationToken stop)
    {
        _last = (time.GetTimestamp(), facts.Drbd!.IsPrimary, facts.IsRewriting);
        if (facts.Drbd.Disk == DrbdDisk.Diskless || _reading is { IsCompleted: false })
            return null;
        try
        {
            _reading = Task.Run(() => CopyReader.Read(facts.Own, facts.Disk.Port), stop);
            return await _reading.WaitAsync(ReadLimit, time, stop);
        }
        catch (Exception error) when (error is TimeoutException or IOException or Win32Exception or HoldfastException)
        {
            return null;
        }
    }
}
