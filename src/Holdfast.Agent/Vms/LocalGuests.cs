using System.Collections.Concurrent;
using System.Net.Sockets;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Configuration;
using Holdfast.Contracts.Vms;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Vms;

/// <summary>Describes the guests that run on this node, and grows their disks.</summary>
internal sealed class LocalGuests(GuestBackups backups, TimeProvider time)
{
    /// <summary>The largest disk that a backup can read. Growing beyond it could not be undone.</summary>
    private const long MaxDiskBytes = 8L << 40;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<GuestFiles, SemaphoreSlim> _queries = [];

    public Task<VmStatus> DescribeAsync(LocalGuest guest, CancellationToken cancellationToken) =>
        WithinLimitAsync(
            guest,
            async token =>
            {
                // One at a time, so that viewers cannot keep the checks and backups from the guest agent.
                var turn = _queries.GetOrAdd(guest.Files, _ => new(1));
                await turn.WaitAsync(token);
                try
                {
                    return await ReadStatusAsync(guest, token);
                }
                finally
                {
                    turn.Release();
                }
            },
            $"See the role's state: holdfast role show {guest.Role}",
            cancellationToken
        );

    /// <summary>Returns the message for the user.</summary>
    public Task<string> ResizeAsync(LocalGuest guest, VmResizeRequest request, CancellationToken cancellationToken) =>
        WithinLimitAsync(
            guest,
            async token =>
            {
                // The target of a migration has already opened the disk, and a backup reads it at its old size.
                using var turn = (guest.IsMigrating ? null : backups.TryExclude(guest.Files))
                    ?? throw new HoldfastException(
                        ErrorKind.Conflict,
                        "vm.busy",
                        $"The guest of {guest.Role} is being migrated or backed up.",
                        "Nothing was changed. Try again afterwards."
                    );
                using var qemu = await TryConnectAsync(guest, guest.Files.Monitor, token) ?? throw guest.NotRunning();
                var disk = ChooseDisk(GuestDisk.Parse(await qemu.BlockNodesAsync(token)), request);
                if (request.SizeBytes == disk.Length)
                    return $"{disk.Path} already has {ByteSize.Describe(disk.Length)}.";

                await GrowAsync(qemu, disk, request.SizeBytes, token);
                return $"{disk.Path} has grown from {ByteSize.Describe(disk.Length)} to "
                    + $"{ByteSize.Describe(request.SizeBytes)}. Extend its partition and file system in the guest.";
            },
            $"The disk may still grow. Check it later: holdfast vm show {guest.Role}",
            cancellationToken
        );

    private static GuestDisk ChooseDisk(IReadOnlyList<GuestDisk> disks, VmResizeRequest request)
    {
        var paths = $"Name one of: {string.Join(", ", disks.Select(disk => disk.Path))}";
        var disk =
            request.Disk is { } path
                ? disks.FirstOrDefault(disk => disk.Path == path)
                    ?? throw Invalid($"The guest has no disk {path}.", paths)
            : disks is [var only] ? only
            : throw Invalid("The guest has several disks.", paths);

        // qemu would shrink the image, and cut off the guest's data.
        if (request.SizeBytes < disk.Length)
            throw Invalid(
                $"{disk.Path} has {disk.Length} bytes ({ByteSize.Describe(disk.Length)}), and a disk cannot shrink.",
                "Give the new total size, not the increase."
            );
        if (request.SizeBytes > MaxDiskBytes)
            throw Invalid(
                $"{ByteSize.Describe(request.SizeBytes)} is more than the 8 TiB that a backup of a running guest can read.",
                "Give a smaller size, or add another disk."
            );
        if (request.SizeBytes % RawImageAlignment.Largest != 0)
            throw Invalid($"{request.SizeBytes} bytes is not a multiple of 4 KiB.", "Give a size such as 40G.");
        return disk;

        static HoldfastException Invalid(string message, string hint) =>
            new(ErrorKind.Invalid, "vm.resize-invalid", message, hint);
    }

    private static async Task GrowAsync(GuestMonitor qemu, GuestDisk disk, long size, CancellationToken token)
    {
        try
        {
            await qemu.ExecuteAsync("block_resize", new() { ["node-name"] = disk.Node, ["size"] = size }, token);
        }
        catch (HoldfastException error) when (!qemu.Ended.IsCompleted)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "vm.resize-failed",
                $"{disk.Path} could not be resized: {error.Message.TrimEnd('.')}.",
                "Check the free space and the file size limit of its storage."
            );
        }
    }

    private static string StateOf(string qemuState) =>
        qemuState switch
        {
            GuestMonitor.Running => "running",
            GuestMonitor.SwitchingOver or GuestMonitor.Sent or "inmigrate" => VmStatus.Migrating,
            GuestMonitor.Panicked or GuestMonitor.WatchdogExpired or "internal-error" => "crashed",
            _ => "paused",
        };

    private async Task<VmStatus> ReadStatusAsync(LocalGuest guest, CancellationToken token)
    {
        var query = await TryConnectAsync(guest, guest.Files.Query, token);
        VmStatus status;
        using (var qemu = query ?? await TryConnectAsync(guest, guest.Files.Control, token) ?? throw guest.NotRunning())
        {
            var disks = GuestDisk.Parse(await qemu.BlockNodesAsync(token));
            status = new(
                guest.Role.Value,
                guest.Node.Value,
                StateOf(await qemu.StateAsync(token)),
                [.. disks.Select(disk => new VmDisk(disk.Path, disk.Format, disk.Length))],
                GuestSettings.HasGuestAgent(guest.Resource) ? "not-running" : "off",
                Addresses: [],
                HasConsole: query is not null
            );
            if (!await GuestAgent.IsStartedAsync(qemu, token))
                return status;
        }

        var addresses =
            status.State == "running" ? await new GuestAgent(guest.Files, time).ReadAddressesAsync(token) : null;
        return status with { GuestAgent = addresses is null ? "unresponsive" : "running", Addresses = addresses ?? [] };
    }

    private Task<GuestMonitor?> TryConnectAsync(LocalGuest guest, string socket, CancellationToken token) =>
        GuestMonitor.TryConnectAsync(socket, guest.NotRunning, time, token);

    private async Task<T> WithinLimitAsync<T>(
        LocalGuest guest,
        Func<CancellationToken, Task<T>> work,
        string hint,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(AnswerLimit, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await work(limit.Token);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "vm.no-answer",
                $"The qemu of {guest.Role} on {guest.Node} does not answer. It may be waiting for its storage.",
                hint
            );
        }
    }
}
