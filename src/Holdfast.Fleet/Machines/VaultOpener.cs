using System.Collections.Immutable;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Trust;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Machines;

/// <summary>Creates and opens the vaults of machines.</summary>
internal sealed class VaultOpener(FleetSecret secret, ReadLimits limits, string cacheDirectory, TimeProvider time)
{
    // The password is 256 random bits, so a costly key derivation would add nothing.
    private static readonly VaultInitOptions InitOptions = new() { KeyDerivation = new(1024, 8, 1) };

    public async Task CreateAsync(string machineId, string directory)
    {
        using var password = new VaultPassword(secret.VaultPassword(machineId));
        var backend = new DirectoryBackend(directory);
        await using var vault = await VaultRepository.InitAsync(backend, password, InitOptions, CancellationToken.None);
    }

    public async Task<VaultRepository> OpenAsync(Machine machine, CancellationToken cancellationToken)
    {
        if (machine.Record.Id.Length == 0)
            throw FleetErrors.MachineDamaged(machine.Name);
        using var password = new VaultPassword(secret.VaultPassword(machine.Record.Id));
        var backend = new DirectoryBackend(machine.Vault.Directory);
        VaultOptions options = new() { ReadLimits = limits, IndexCache = new(cacheDirectory) };
        return await VaultRepository.OpenAsync(backend, password, options, cancellationToken);
    }

    /// <summary>Records an upload. A snapshot that is uploaded again keeps its first arrival.</summary>
    public void RecordArrival(Machine machine, string id)
    {
        lock (machine.Sync)
        {
            var arrival = new Arrival(id, time.GetUtcNow(), machine.Record.Run);
            machine.UpdateArrivals(known => known.Exists(other => other.Id == id) ? known : known.Add(arrival));
            machine.Update(record => record with { LastArrival = arrival.Time });
        }
    }

    /// <summary>
    /// Returns the arrivals of the snapshots that the vault has. One that is missing, as after a crash, is estimated.
    /// A snapshot that is gone no longer counts as a backup.
    /// </summary>
    public ImmutableList<Arrival> ReconcileArrivals(Machine machine)
    {
        lock (machine.Sync)
        {
            var present = machine.Vault.ListSnapshots();
            var known = machine.ReadArrivals();

            // During a run, a new file may belong to an upload that is about to record its arrival.
            if (machine.Record.Run is not null)
                present.IntersectWith(known.Select(arrival => arrival.Id));
            if (present.SetEquals(known.Select(arrival => arrival.Id)))
                return known;

            var now = time.GetUtcNow();
            var arrivals = known.RemoveAll(arrival => !present.Remove(arrival.Id));
            arrivals = arrivals.AddRange(present.Select(machine.Vault.RecoverArrival).OrderBy(one => one.Time));
            if (machine.Damage is not null)
                return arrivals;
            machine.Update(record =>
                record with
                {
                    LastArrival = present.Count > 0 ? now : record.LastArrival,
                    Jobs = record.Jobs.ToImmutableDictionary(
                        job => job.Key,
                        job => job.Value with { LastBackup = LastBackup(arrivals, job.Key) }
                    ),
                }
            );
            machine.WriteArrivals(arrivals);
            return arrivals;
        }
    }

    private static DateTimeOffset? LastBackup(ImmutableList<Arrival> arrivals, string job) =>
        arrivals.FindLast(arrival => arrival.State == FleetRunState.Completed && arrival.Run?.Job == job)?.Run?.Started;
}
