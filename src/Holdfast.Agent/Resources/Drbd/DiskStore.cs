using Holdfast.Agent.Events;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.Formatting;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Reads and commits the records of replicated disks, and reports each change of a copy's state.</summary>
internal sealed class DiskStore(IClusterStore store, ClusterFeed feed, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(3);

    public ClusterView View =>
        feed.Current?.View ?? throw new StoreUnavailableException("This node has not read the cluster store yet.");

    /// <summary>Returns false if the view was out of date.</summary>
    /// <exception cref="StoreUnavailableException">The outcome is unknown.</exception>
    public async Task<bool> TryCommitAsync(ClusterView view, string name, DiskRecord? next, CancellationToken stop)
    {
        // A keeper must not wait for the store when its lease expires: the leash needs it to fail the frozen I/O.
        using var limit = new CancellationTokenSource(CommitLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        try
        {
            var outcome = await store.CommitAsync(DiskWrites.Replace(view, name, next), either.Token);
            if (outcome is CommitOutcome.Unknown unknown)
                throw new StoreUnavailableException($"Disk {name} may or may not have been changed: {unknown.Reason}");
            if (outcome is CommitOutcome.Committed && next is not null)
                Report(view, next);
            await feed.SeeAsync(outcome, view, either.Token);
            return outcome is CommitOutcome.Committed;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new StoreUnavailableException($"Disk {name} may or may not have been changed: the store timed out.");
        }
    }

    private void Report(ClusterView view, DiskRecord next)
    {
        var (disk, role) = (view.FindDisk(next.Name), view.RoleOfDisk(next.Name)?.Name.Value);
        foreach (var copy in next.Copies)
        {
            if (disk?.On(copy.Node) is not { } before)
                continue;
            var subject = $"The copy of disk {next.Name} on {copy.Node}";
            if (before.State != copy.State)
                journal.Add("disk.copy-changed", $"{subject} is now {Phrases.Word(copy.State)}.", role);
            if (copy.Doubt is { } doubt && doubt != before.Doubt)
                journal.Add(
                    "disk.copy-changed",
                    $"{subject} {DiskStatus.Describe(doubt)}. It gets a full resync.",
                    role
                );
            if (before.Id == copy.Id && before.Device != copy.Device)
                journal.Add("disk.copy-changed", $"{subject} was found on {copy.Device}, not {before.Device}.", role);
        }

        if (next.Pause != disk?.Pause && DiskStatus.PauseOf(next) is { } pause)
            journal.Add("disk.resync-paused", $"Disk {next.Name}: {pause}", role);
    }
}
