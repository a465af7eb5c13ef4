using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Fleet.Storage;
using Holdfast.Fleet.Trust;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Recovery;

/// <summary>Rebuilds a fleet server's data directory from an off-site vault, which it only reads (ADR 149).</summary>
/// <param name="location">The registered vault, below which the fleet's copies are.</param>
public sealed class FleetRecovery(string location, VaultConnectOptions connect, VaultPassword password)
{
    /// <summary>Pauses retention in a data directory that was restored by other means. Its server is stopped.</summary>
    public static void Pause(string directory, bool isRehearsal)
    {
        var state = new RecoveryState(directory);
        if (!isRehearsal)
            state.RequireNoRehearsal();
        if (state.Record?.IsRehearsal == isRehearsal)
            return;
        using var held = Lock(directory);
        state.Save(new(TimeProvider.System.GetUtcNow(), isRehearsal, state.Record?.Restoring));
    }

    /// <summary>Lists the newest readable records of each fleet, newest first.</summary>
    public async Task<IReadOnlyList<FleetBackup>> ListAsync(CancellationToken stop)
    {
        await using var offsite = new OffsiteVault(location, RecordsArchive.VaultName, connect, password);
        if (await offsite.TryReadAsync(stop) is not { } vault)
            return [];
        List<FleetBackup> backups = [];
        var snapshots = await SnapshotFiles.ListAsync(vault, (_, _) => { }, stop);
        foreach (var fleet in snapshots.Reverse().GroupBy(snapshot => snapshot.Hostname))
        {
            if (await FirstReadableAsync(vault, fleet, [], stop) is { } archive)
                backups.Add(archive.Summary);
        }

        return backups;
    }

    /// <summary>Finds the records of a fleet, or of the only one if <paramref name="fleetId"/> is null.</summary>
    public async Task<FleetBackup> FindAsync(string? fleetId, CancellationToken stop) =>
        (await ListAsync(stop)).Where(backup => fleetId is null || backup.FleetId == fleetId).ToList() switch
        {
            [] => throw NoRecords(),
            [var only] => only,
            var several => throw FleetErrors.Invalid(
                "The vault has several fleets. Choose one with --id: "
                    + string.Join(", ", several.Select(one => $"{one.FleetId} ({one.Url}, saved {one.Time:u})"))
            ),
        };

    /// <summary>Restores the records and the vaults, and pauses retention. It resumes if it was interrupted.</summary>
    public async Task<FleetRecoveryResult> RestoreAsync(
        FleetRecoveryRequest request,
        Action<string> say,
        CancellationToken stop
    )
    {
        var directory = Path.GetFullPath(request.Directory);
        var owner = request.Owner is not { } name
            ? null
            : Account.Find(name) ?? throw FleetErrors.Invalid($"There is no account {name} on this host.");
        List<string> warnings = [];
        if (IsInPlace(request))
        {
            Pause(directory, request.IsRehearsal);
            warnings.Add($"{directory} already has this fleet, so nothing was restored from its off-site copies.");
            var saved = (await ListAsync(stop)).FirstOrDefault(backup => backup.FleetId == request.FleetId);
            foreach (var machine in saved?.Machines ?? [])
            {
                await using var offsite = new OffsiteVault(location, machine, connect, password);
                if (await NewerCopies.DescribeAsync(directory, machine, offsite, stop) is { } warning)
                    warnings.Add(warning);
            }

            return new(0, 0, warnings);
        }

        var files = await ReadRecordsAsync(request, warnings, stop);
        RecordFile.CreateDirectory(directory);
        await using var held = Lock(directory);
        var (state, now) = (new RecoveryState(directory), connect.Time.GetUtcNow());
        state.Save(new(now, request.IsRehearsal, request.FleetId));
        RecordFile.CreateDirectory(Path.Join(directory, "machines"));
        foreach (var (path, content) in files)
        {
            RecordFile.CreateDirectory(Path.GetDirectoryName(Path.Join(directory, path))!);
            DurableFile.Write(Path.Join(directory, path), content, RecordFile.FileMode);
        }

        var jobs = new JobCatalog(directory, connect.Time, warnings);
        var machines = new MachineRegistry(directory, connect.Time, warnings);
        var (count, snapshots) = (0, 0);
        foreach (var machine in machines.All.Where(one => one.Record.Id.Length > 0).OrderBy(one => one.Name))
        {
            say($"Recovering the vault of fleet machine {machine.Name}");
            snapshots += await RestoreMachineAsync(machine, jobs, warnings, stop);
            machine.Vault.Recount();
            count++;
        }

        machines.SaveContacts();
        if (owner is not null)
            Give(new(directory), owner);
        state.Save(new(now, request.IsRehearsal));
        return new(count, snapshots, warnings) { IsIncomplete = warnings.Count > 0 };
    }

    /// <summary>Whether the directory already has the fleet.</summary>
    /// <exception cref="HoldfastException">It has another fleet, which a recovery would overwrite.</exception>
    public static bool IsInPlace(FleetRecoveryRequest request)
    {
        var restoring = new RecoveryState(request.Directory).Record?.Restoring;
        if (restoring == request.FleetId || !MasterKeyStore.HasFleet(request.Directory))
            return false;
        var idFile = Path.Join(request.Directory, FleetServerLink.IdFile);
        if (restoring is null && RecordFile.TryRead(idFile, StoredJson.Default.String, []) == request.FleetId)
            return true;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "fleet.directory-in-use",
            $"{request.Directory} holds a fleet that is not {request.FleetId}, or whose ID cannot be read.",
            "Move its content away, or use an empty directory. Nothing was changed."
        );
    }

    // Null without a lock file, because one that root creates here would keep the server's account out.
    private static FileStream? Lock(string directory)
    {
        try
        {
            var path = Path.Join(directory, FleetServer.LockFile);
            return File.Exists(path) || !MasterKeyStore.HasFleet(directory)
                ? new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None)
                : null;
        }
        catch (IOException error)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.directory-in-use",
                $"{directory} cannot be locked: {error.Message}",
                "Stop the fleet server's resource, or wait for the other recovery."
            );
        }
    }

    // Children first, so that the account cannot replace one of them with a link meanwhile.
    private static void Give(DirectoryInfo directory, Account owner)
    {
        foreach (var entry in directory.GetFileSystemInfos().Where(one => one.LinkTarget is null))
        {
            if (entry is not DirectoryInfo child)
                owner.Give(entry.FullName);
            else if (child.Name != "lost+found")
                Give(child, owner);
        }

        owner.Give(directory.FullName);
    }

    private static async Task<RecordsArchive?> FirstReadableAsync(
        VaultRepository vault,
        IEnumerable<Snapshot> snapshots,
        List<string> warnings,
        CancellationToken stop
    )
    {
        foreach (var snapshot in snapshots)
        {
            if (await RecordsArchive.TryReadAsync(vault, snapshot, stop) is { } archive)
                return archive;
            warnings.Add(
                $"The fleet's records of {snapshot.Time:u} are damaged, so older ones are used. "
                    + "Repeat recent enrollments and revocations."
            );
        }

        return null;
    }

    private async Task<Dictionary<string, byte[]>> ReadRecordsAsync(
        FleetRecoveryRequest request,
        List<string> warnings,
        CancellationToken stop
    )
    {
        await using var offsite = new OffsiteVault(location, RecordsArchive.VaultName, connect, password);
        var vault = await offsite.TryReadAsync(stop) ?? throw NoRecords();
        var all = await SnapshotFiles.ListAsync(vault, Unreadable, stop);
        var own = all.Where(snapshot => snapshot.Hostname == request.FleetId).ToArray();
        var files = (await FirstReadableAsync(vault, Enumerable.Reverse(own), warnings, stop))?.Files
            ?? throw NoRecords();

        // The configuration lacks a secret that was rotated after it. The server uses the key file that it can open.
        var earlier = own.Where(snapshot => snapshot.Time <= request.ConfigurationTime).Reverse().Concat(own);
        var archive = await FirstReadableAsync(vault, earlier, [], stop);
        if (archive?.Files.GetValueOrDefault(MasterKeyStore.CopyFile) is { } key)
            files[MasterKeyStore.CopyFile] = key;
        return files;

        void Unreadable(VaultFile _, HoldfastException error)
        {
            lock (warnings)
                warnings.Add($"{error.Message} It may have held the fleet's newest records.");
        }
    }

    private async Task<int> RestoreMachineAsync(
        Machine machine,
        JobCatalog jobs,
        List<string> warnings,
        CancellationToken stop
    )
    {
        await using var offsite = new OffsiteVault(location, machine.Name, connect, password);
        VaultRepository? copies = null;
        try
        {
            copies = await offsite.TryReadAsync(stop);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error) || error.Code == "vault.wrong-password")
        {
            warnings.Add($"Machine {machine.Name} starts with an empty vault: {error.Message}");
        }

        return await new MachineRecovery(machine, jobs, warnings).RunAsync(copies, stop);
    }

    private HoldfastException NoRecords() =>
        new(
            ErrorKind.NotFound,
            "fleet.no-records",
            $"The vault {VaultUrl.Parse(location)} has no readable records of the fleet server.",
            "Try another vault of the fleet's policies. Each machine's copies also open by themselves, at fleet/NAME."
        );
}
