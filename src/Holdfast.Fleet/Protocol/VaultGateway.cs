using Holdfast.Fleet.Machines;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Serving;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Fleet.Protocol;

/// <summary>Restricts restic's REST protocol to what a machine may do in its own vault.</summary>
internal sealed class VaultGateway(FleetServerOptions options, VaultOpener vaults)
{
    private static readonly string ReserveReached =
        $"The fleet server's disk has reached its reserve of {FleetLimits.DiskReserveBytes >> 20} MiB, "
        + "which is kept free for records and pruning. Free up space on it.";

    public async Task ServeAsync(HttpContext http, Machine machine, string requestPath)
    {
        if (!VaultRequestPath.TryParse(requestPath, out var path) || path.Vault.Length > 0)
            throw new HoldfastException(ErrorKind.NotFound, "fleet.not-found", "There is no such file in a vault.");
        var isFile = path.Name.Length > 0;
        switch (http.Request.Method, path.Kind)
        {
            case ("GET" or "HEAD", _):
                await PassAsync(http, machine, path, new(null, 0));
                break;
            case ("POST", VaultFileKind.Pack) when isFile:
                await ReceivePackAsync(http, machine, path);
                break;
            case ("POST", VaultFileKind.Index) when isFile:
                await ReceiveAsync(http, machine, path);
                break;
            case ("POST", VaultFileKind.Snapshot) when isFile:
                await ReceiveSnapshotAsync(http, machine, path);
                break;
            case ("POST", VaultFileKind.Lock) when isFile:
                await ReceiveLockAsync(http, machine, path);
                break;
            case ("DELETE", VaultFileKind.Lock) when isFile:
                RemoveLock(machine, path.Name);
                break;
            default:
                throw Forbidden("A machine can only add backups to its vault and read them.");
        }
    }

    /// <summary>Removes locks that the machine uploaded.</summary>
    public static void RemoveLocks(Machine machine, Func<KeyValuePair<string, DateTimeOffset>, bool> filter)
    {
        lock (machine.Sync)
        {
            var names = machine.Record.Locks.Where(filter).Select(entry => entry.Key).ToList();
            if (names.Count == 0)
                return;
            foreach (var file in names.Select(name => LockFile(machine, name)).Where(file => file.Exists))
            {
                machine.Vault.Quota.Give(file.Length);
                file.Delete();
            }

            // Otherwise a power cut could bring a lock back that then looks like the server's.
            Linux.Files.DurableFolder.Sync(Path.Join(machine.Vault.Directory, "locks"), ifSupported: true);
            machine.Update(record => record with { Locks = record.Locks.RemoveRange(names) });
        }
    }

    private static FileInfo LockFile(Machine machine, string name) =>
        new(Path.Join(machine.Vault.Directory, "locks", name));

    private static HoldfastException Forbidden(string message) => new(ErrorKind.Forbidden, "fleet.forbidden", message);

    private static HoldfastException Full(string message) => new(ErrorKind.Forbidden, "vault.full", message);

    private static Task PassAsync(HttpContext http, Machine machine, VaultRequestPath path, VaultQuota quota) =>
        new VaultEndpoints(new() { Listen = [], DataDirectory = machine.Vault.Directory }, quota).ServeAsync(
            http,
            path
        );

    private static void RemoveLock(Machine machine, string name)
    {
        lock (machine.Sync)
        {
            if (machine.Record.Locks.ContainsKey(name))
                RemoveLocks(machine, entry => entry.Key == name);
            else if (LockFile(machine, name).Exists)
                throw Forbidden("A machine can delete only the locks that it uploaded.");
            else
                throw new HoldfastException(ErrorKind.NotFound, "fleet.not-found", "There is no such lock.");
        }
    }

    private async Task ReceiveAsync(HttpContext http, Machine machine, VaultRequestPath path)
    {
        var limit = FleetLimits.UploadBytes(path.Kind!.Value);
        if (http.Request.ContentLength is not { } length)
            throw new BadHttpRequestException("An upload needs a length.", StatusCodes.Status411LengthRequired);
        if (length > limit)
            throw new BadHttpRequestException($"The limit is {limit} bytes.", StatusCodes.Status413PayloadTooLarge);

        var quota = machine.Vault.Quota;
        var isLock = path.Kind == VaultFileKind.Lock;
        if (!isLock && machine.Vault.Files >= FleetLimits.Files(quota.Used))
            throw Full("The vault has too many small files.");
        quota.Limit = machine.Record.Settings.QuotaBytes ?? options.QuotaBytes;
        if (!isLock)
        {
            await PassAsync(http, machine, path, quota);
            machine.Vault.CountFile();
            return;
        }

        // A restore needs a lock even when the quota is exceeded. The number and size of locks are limited.
        var unlimited = new VaultQuota(null, 0);
        await PassAsync(http, machine, path, unlimited);
        quota.Give(-unlimited.Used);
    }

    private async Task ReceivePackAsync(HttpContext http, Machine machine, VaultRequestPath path)
    {
        var free = new DriveInfo(options.DataDirectory).AvailableFreeSpace;
        var isDiskFull = free - http.Request.ContentLength < FleetLimits.DiskReserveBytes;
        try
        {
            if (isDiskFull)
                throw Full(ReserveReached);
            await ReceiveAsync(http, machine, path);
            machine.Vault.UploadError = null;
        }
        catch (HoldfastException error) when (error.Code == "vault.full")
        {
            machine.Vault.UploadError = isDiskFull ? ReserveReached : "The vault has reached its quota.";
            machine.Vault.WasFull |= machine.Record.Run is not null;
            throw;
        }
    }

    private async Task ReceiveSnapshotAsync(HttpContext http, Machine machine, VaultRequestPath path)
    {
        if (!machine.SnapshotUploads.TryTake(options.Time.GetUtcNow()))
            throw FleetErrors.TooMany("snapshots");
        if (machine.ReadArrivals().Count >= FleetLimits.Snapshots)
            throw Full($"The vault has {FleetLimits.Snapshots} snapshots, which is the limit.");
        await ReceiveAsync(http, machine, path);
        vaults.RecordArrival(machine, path.Name);
    }

    private async Task ReceiveLockAsync(HttpContext http, Machine machine, VaultRequestPath path)
    {
        var now = options.Time.GetUtcNow();
        if (!machine.Messages.TryTake(now))
            throw FleetErrors.TooMany("locks");
        lock (machine.Sync)
        {
            if (!machine.Record.Locks.ContainsKey(path.Name))
            {
                // Uploading a pin or the server's lock again must not make it the machine's.
                if (LockFile(machine, path.Name).Exists)
                    throw Forbidden("This lock is not the machine's.");
                if (machine.Record.Locks.Count >= FleetLimits.Locks)
                    RemoveLocks(machine, entry => now - entry.Value > FleetLimits.LockLifetime);
                if (machine.Record.Locks.Count >= FleetLimits.Locks)
                    throw FleetErrors.TooMany("locks");
                machine.Update(record => record with { Locks = record.Locks.Add(path.Name, now) });
            }
        }

        await ReceiveAsync(http, machine, path);

        // The machine may have deleted the name during the upload, to make the lock look like the server's.
        lock (machine.Sync)
        {
            if (!machine.Record.Locks.ContainsKey(path.Name))
                LockFile(machine, path.Name).Delete();
        }
    }
}
