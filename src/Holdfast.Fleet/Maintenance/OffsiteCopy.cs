using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Maintenance;

/// <summary>
/// Copies a machine's backups to <c>LOCATION/fleet/NAME</c>, a vault with the password of the one at LOCATION. In that
/// one itself, a forged snapshot could pass for another machine's or for a database of the cluster.
/// </summary>
internal sealed class OffsiteCopy(FleetServices fleet)
{
    /// <summary>The time of the last event that gave the machine something to copy.</summary>
    public static DateTimeOffset? LastChange(MachineRecord record) =>
        record
            .Jobs.Values.Select(job => job.LastRun is { Snapshot: not null } run ? run.Ended : null)
            .Append(record.LastArrival)
            .Max();

    public async Task<bool> RunAsync(Machine machine, CancellationToken stop)
    {
        var (change, revision) = (LastChange(machine.Record), fleet.Jobs.Revision);
        using var use = machine.Vault.Enter();
        var arrivals = fleet.Vaults.ReconcileArrivals(machine);
        await using var source = await fleet.Vaults.OpenAsync(machine, stop);
        await source.LoadIndexAsync((_, _) => { }, stop);
        HoldfastException? failure = null;
        var targets = fleet.Jobs.For(machine).SelectMany(job => job.Job.Copies ?? [], (job, vault) => (job, vault));
        foreach (var target in targets.GroupBy(one => one.vault, one => one.job))
        {
            List<Snapshot> snapshots = [];
            foreach (var arrival in arrivals.Where(arrival => target.Any(job => Covers(job, arrival))))
                await TryAsync(async () => snapshots.Add(await LoadAsync(source, arrival, stop)));
            if (snapshots.Count == 0)
                continue;
            await TryAsync(() => CopyAsync(source, snapshots, target.Key, machine.Name, stop));
        }

        if (failure is not null)
            throw failure;
        machine.UpdateMaintenance(record => record with { Copied = change, CopiedRevision = revision });
        return true;

        // One damaged snapshot or unreachable vault must not stop the other copies.
        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (HoldfastException error)
            {
                failure ??= error;
            }
        }
    }

    // Archived WAL arrives without a report.
    private static bool Covers(ScheduledJob job, Arrival arrival) =>
        arrival.State is null ? job.Job.Kind == "database" : arrival.Run?.Job == job.Name;

    private static async Task<Snapshot> LoadAsync(VaultRepository source, Arrival arrival, CancellationToken stop)
    {
        var snapshot = await SnapshotFiles.LoadAsync(source, arrival.Id, stop);
        return snapshot with
        {
            Time = arrival.Time,
            Original = null,
            Tags = [.. snapshot.Tags.Where(tag => !ReservedTags.IsReserved(tag))],
        };
    }

    private async Task CopyAsync(
        VaultRepository source,
        List<Snapshot> snapshots,
        JobVault vault,
        string machine,
        CancellationToken stop
    )
    {
        var logins = fleet.Jobs.Logins;
        using var password =
            !SealedPassword.IsReference(vault.PasswordFile) ? VaultPassword.FromFile(vault.PasswordFile)
            : logins.TryGetValue(vault.PasswordFile, out var login) ? new VaultPassword(login.Password)
            : throw SealedPassword.Missing(vault.PasswordFile);
        var connect = new VaultConnectOptions
        {
            Environment = VaultLogin.EnvironmentOf(logins, vault.Location, Environment.GetEnvironmentVariable),
        };
        var parent = vault.Location.EndsWith(':') ? vault.Location : vault.Location.TrimEnd('/') + "/";
        var url = VaultUrl.Parse($"{parent}fleet/{machine}");
        await using var backend = VaultBackends.Open(url, connect);
        await using var target = await OpenAsync();
        await using var held = await VaultLock.ShareAsync(target, TimeProvider.System, stop);
        await target.LoadIndexAsync(stop);
        HoldfastException? damage = null;
        var copier = new Copier(source, target) { OnDamaged = (_, error) => damage ??= error };
        await copier.CopyAsync(snapshots, held, stop).CountAsync(stop);
        if (damage is not null)
            throw damage;

        async Task<VaultRepository> OpenAsync()
        {
            try
            {
                return await VaultRepository.OpenAsync(backend, password, stop);
            }
            catch (HoldfastException error)
                when (error.Code == "vault.not-one"
                    || (url is VaultUrl.Directory local && !Directory.Exists(local.Path))
                )
            {
                // Opening the registered vault proves the password, and that its disk is mounted.
                await using var registered = VaultBackends.Open(VaultUrl.Parse(vault.Location), connect);
                await using var proof = await VaultRepository.OpenAsync(registered, password, stop);
                var options = new VaultInitOptions { ChunkerPolynomial = source.Config.ChunkerPolynomial };
                return await VaultRepository.InitAsync(backend, password, options, stop);
            }
        }
    }
}
