using System.Collections.Immutable;
using System.Security.Cryptography;
using Holdfast.Fleet.Storage;
using Holdfast.Fleet.Trust;
using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.IndexCaching;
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

    public Task<VaultRepository> OpenAsync(Machine machine, CancellationToken stop) =>
        OpenAsync(machine, new(cacheDirectory), stop);

    /// <summary>Opens it for maintenance, from which a cache would hide damage.</summary>
    public Task<VaultRepository> OpenUncachedAsync(Machine machine, CancellationToken stop) =>
        OpenAsync(machine, cache: null, stop);

    /// <summary>Creates or opens a vault with an interim password, because a recovery has no master key.</summary>
    public static async Task<VaultRepository> OpenForRecoveryAsync(
        Machine machine,
        VaultConfig? offsite,
        CancellationToken stop
    )
    {
        var (path, directory) = (InterimPasswordPath(machine), machine.Vault.Directory);
        if (!File.Exists(path))
            RecordFile.Write(path, RandomNumberGenerator.GetHexString(64), StoredJson.Default.String);
        using var password = new VaultPassword(RecordFile.Read(path, StoredJson.Default.String)!);
        if (!Directory.Exists(directory))
        {
            var staging = new DirectoryBackend(Path.Join(machine.Directory, Path.GetRandomFileName()));
            var options = InitOptions with { ChunkerPolynomial = offsite?.ChunkerPolynomial };
            await (await VaultRepository.InitAsync(staging, password, options, stop)).DisposeAsync();
            Directory.Move(staging.Location, directory);
        }

        return await VaultRepository.OpenAsync(new DirectoryBackend(directory), password, stop);
    }

    /// <summary>Replaces the interim password of a recovered vault with the one that the machine knows.</summary>
    public async Task AdoptRecoveredAsync(Machine machine, CancellationToken stop)
    {
        var path = InterimPasswordPath(machine);
        if (!File.Exists(path))
            return;
        var interim = RecordFile.TryRead(path, StoredJson.Default.String, []);
        var final = secret.VaultPassword(machine.Record.Id);

        // The final password opens it if an earlier start was interrupted after the change.
        await using var vault = await TryOpenAsync(machine, interim, stop);
        await using var adopted = vault is null ? await TryOpenAsync(machine, final, stop) : null;
        using var password = new VaultPassword(final);
        if (vault is not null)
            await vault.Keys.ChangePasswordAsync(password, InitOptions.KeyDerivation, stop);
        else if (adopted is null)
            await ReplaceRecoveredAsync(machine);
        File.Delete(path);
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
    /// <param name="removed">The snapshots that were deleted on purpose. Any other is recorded as lost.</param>
    public ImmutableList<Arrival> ReconcileArrivals(Machine machine, IEnumerable<string>? removed = null)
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
            var last = present.Count > 0 ? now : machine.Record.LastArrival;
            var lost = known.Except(arrivals).ExceptBy(removed ?? [], arrival => arrival.Id);
            var state = machine.Record.Maintenance with { Lost = [.. machine.Record.Maintenance.Lost ?? [], .. lost] };
            machine.Update(old => WithLastBackups(old with { LastArrival = last, Maintenance = state }, arrivals));
            machine.WriteArrivals(arrivals);
            return arrivals;
        }
    }

    public static MachineRecord WithLastBackups(MachineRecord record, ImmutableList<Arrival> arrivals) =>
        record with
        {
            Jobs = record.Jobs.ToImmutableDictionary(
                job => job.Key,
                job => job.Value with { LastBackup = LastBackup(arrivals, job.Key) }
            ),
        };

    private async Task<VaultRepository> OpenAsync(Machine machine, IndexCacheOptions? cache, CancellationToken stop)
    {
        if (machine.Record.Id.Length == 0)
            throw FleetErrors.MachineDamaged(machine.Name);
        using var password = new VaultPassword(secret.VaultPassword(machine.Record.Id));
        var backend = VaultBackends.Open(new VaultUrl.Directory(machine.Vault.Directory));
        VaultOptions options = new() { ReadLimits = limits, IndexCache = cache };
        return await VaultRepository.OpenAsync(backend, password, options, stop);
    }

    // No machine has written to it, so a repair can fetch all of its snapshots again.
    private async Task ReplaceRecoveredAsync(Machine machine)
    {
        var (directory, suffix) = (machine.Vault.Directory, RandomNumberGenerator.GetHexString(8, lowercase: true));
        var (staging, aside) = ($"{directory}.new-{suffix}", $"{directory}.damaged-{suffix}");
        machine.UpdateMaintenance(record => record with { NeedsRepair = true });
        await CreateAsync(machine.Record.Id, staging);
        if (Directory.Exists(directory))
        {
            Directory.Move(directory, aside);
            File.Copy(InterimPasswordPath(machine), Path.Join(aside, "interim-password"), overwrite: true);
            machine.NoteRepair([$"The recovered vault did not open with its interim password, and is now {aside}."]);
        }

        Directory.Move(staging, directory);
        DurableFolder.Sync(machine.Directory, ifSupported: true);
        ReconcileArrivals(machine);
    }

    private static async Task<VaultRepository?> TryOpenAsync(Machine machine, string? text, CancellationToken stop)
    {
        if (string.IsNullOrEmpty(text) || !Directory.Exists(machine.Vault.Directory))
            return null;
        using var password = new VaultPassword(text);
        try
        {
            return await VaultRepository.OpenAsync(new DirectoryBackend(machine.Vault.Directory), password, stop);
        }
        catch (HoldfastException error) when (error.Code == "vault.wrong-password")
        {
            return null;
        }
    }

    private static string InterimPasswordPath(Machine machine) => Path.Join(machine.Directory, "interim-password");

    private static DateTimeOffset? LastBackup(ImmutableList<Arrival> arrivals, string job) =>
        arrivals.FindLast(arrival => arrival.IsUsable && arrival.Run?.Job == job)?.Run?.Started;
}
