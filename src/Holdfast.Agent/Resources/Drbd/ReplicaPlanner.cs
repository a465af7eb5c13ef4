using Holdfast.Agent.Resources.Drbd.Evidence;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Asks <see cref="ReplicaRules"/> for the next plan, and reads the evidence that they need.</summary>
internal sealed class ReplicaPlanner(ReplicaServices services, DrbdDevice device)
{
    private static readonly TimeSpan AttachInterval = TimeSpan.FromSeconds(5);

    private readonly EvidenceSampler _sampler = new(services.Time);
    private long? _attachedAt;

    /// <summary>Delays the next attempt to attach the copy.</summary>
    public void NoteAttempt() => _attachedAt = services.Time.GetTimestamp();

    public async Task<ReplicaPlan?> PlanAsync(ClusterView view, ReplicaFacts facts, CancellationToken stop)
    {
        if (facts.Drbd is not { } before)
            return ReplicaRules.NeedsEvidence(facts) ? await PlanAttachAsync(view, facts, stop) : null;
        if (!ReplicaRules.NeedsEvidence(facts) && !_sampler.IsDue(facts))
            return ReplicaRules.Next(facts);

        // What the evidence says about the peer holds only in the state in which it was read.
        var evidence = await _sampler.TryReadAsync(facts, stop);
        return device.Read() is { } after && Essence(after) == Essence(before)
            ? ReplicaRules.Next(
                facts with
                {
                    Evidence = evidence,
                    Drbd = after with { HasPendingIo = before.HasPendingIo || after.HasPendingIo },
                }
            )
            : ReplicaPlan.Do();

        static DrbdState Essence(DrbdState drbd) =>
            drbd with
            {
                HasPendingIo = false,
                OutOfSyncBytes = 0,
                Percent = null,
            };
    }

    private async Task<ReplicaPlan?> PlanAttachAsync(ClusterView view, ReplicaFacts facts, CancellationToken stop)
    {
        if (_attachedAt is { } last && services.Time.GetElapsedTime(last) < AttachInterval)
            return null;
        try
        {
            var (copy, evidence) = await CopyLocator.FindAsync(facts, stop);
            return copy == facts.Own
                ? ReplicaRules.Next(facts with { Evidence = evidence })
                : new(facts.Disk.With(copy.Node, copy));
        }
        catch (Exception error) when (DrbdModule.IsDeviceError(error))
        {
            // A copy that cannot be found must not go on counting as current.
            NoteAttempt();
            if (ReplicaRules.Next(facts)?.Record is { } next)
                await services.Store.TryCommitAsync(view, next.Name, next, stop);
            throw;
        }
    }
}
