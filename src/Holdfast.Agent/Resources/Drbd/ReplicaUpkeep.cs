using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>The routine work on an attached copy: its settings, comparisons, and what a takeover needs.</summary>
internal sealed class ReplicaUpkeep(ReplicaServices services, DrbdDevice device)
{
    private static readonly TimeSpan HelperInterval = TimeSpan.FromMinutes(1);

    private long? _helperTestedAt;
    private long _savedBytes;

    public ReplicaVerifier Verifier { get; } = new();

    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>, also if this node could not take over.</exception>
    public async Task RunAsync(ReplicaFacts facts, DrbdState drbd, CancellationToken stop)
    {
        await device.ConfigureAsync(facts.Disk, drbd, stop);
        if (drbd.IsMirrored && drbd.Bytes != _savedBytes)
        {
            await device.SaveSizeAsync(stop);
            _savedBytes = drbd.Bytes;
        }

        if (ReplicaVerifier.IsDue(facts))
        {
            await device.VerifyAsync(facts.Disk.VerifiedBytes, ReplicaVerifier.SegmentEnd(facts), stop);
            Verifier.Started(facts);
        }
        else
            await StopVerifyingAsync(facts, stop);

        if (_helperTestedAt is not { } tested || services.Time.GetElapsedTime(tested) > HelperInterval)
        {
            await services.Module.RequireHelperAsync(stop);
            _helperTestedAt = services.Time.GetTimestamp();
        }

        if (
            facts.Own.State == ReplicaState.Current
            && drbd.Disk != facts.Own.ForcedState
            && drbd is { Disk: < DrbdDisk.Consistent, IsConnected: false }
        )
            throw DrbdModule.Failure(
                $"DRBD marks the copy as {drbd.Disk}, and refuses to promote it.",
                "If the other copy is not current, see 'holdfast disk promote'."
            );
    }

    public async Task StopVerifyingAsync(ReplicaFacts facts, CancellationToken stop)
    {
        if (!ReplicaVerifier.MustStop(facts))
            return;
        Verifier.Cancel();
        await device.StopVerifyAsync(stop);
    }
}
