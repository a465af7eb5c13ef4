using System.Collections.Concurrent;
using System.Collections.Immutable;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Offsite;

/// <summary>Copies snapshots from a machine's off-site vault back to the server, where they get new IDs.</summary>
internal sealed class CopyImport(Machine machine, VaultRepository offsite, Action<string> warn)
{
    /// <param name="choose">Gets a copy's stamp, and returns the arrival to record; null to leave the copy out.</param>
    /// <returns>The arrivals of the new snapshots, oldest first.</returns>
    public async Task<ImmutableList<Arrival>> RunAsync(
        VaultRepository vault,
        VaultLock held,
        Func<Arrival, Arrival?> choose,
        CancellationToken stop
    )
    {
        ConcurrentQueue<string> problems = [];
        Dictionary<string, (Snapshot Snapshot, Arrival Arrival)> wanted = [];
        foreach (var copy in await SnapshotFiles.ListAsync(offsite, (_, bad) => problems.Enqueue(bad.Message), stop))
        {
            // A snapshot that was copied before its run reported has a second copy with the outcome.
            if (
                CopyStamp.Read(copy, machine.Record.Id) is { } stamp
                && (stamp.State is not null || !wanted.ContainsKey(stamp.Id))
                && choose(stamp) is { } arrival
            )
                wanted[stamp.Id] = (CopyStamp.Remove(copy), arrival);
        }

        await vault.LoadIndexAsync(stop);
        var copier = new Copier(offsite, vault)
        {
            OnDamaged = (copy, error) => problems.Enqueue($"The copy of {copy.Time:u} was skipped. {error.Message}"),
        };
        List<Arrival> arrivals = [];
        await foreach (var outcome in copier.CopyAsync(wanted.Values.Select(one => one.Snapshot), held, stop))
        {
            var (id, original) = (outcome.Copy.Id, outcome.Source.LastingId);
            arrivals.Add(wanted[original].Arrival with { Id = id, Original = original, IsDamaged = false });
        }

        problems.ToList().ForEach(warn);
        return [.. arrivals];
    }
}
