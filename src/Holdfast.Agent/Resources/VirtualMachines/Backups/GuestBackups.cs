using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Security.Cryptography;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Hosting;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>Captures the disks of this node's guests for backup workers, and cleans up after them (ADR 98).</summary>
internal sealed class GuestBackups(ScratchSpace scratch, TimeProvider time)
{
    private static readonly TimeSpan CleanUpLimit = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<GuestFiles, GuestGate> _gates = [];

    /// <summary>Answers a request, and returns when its connection is no longer needed.</summary>
    public async Task ServeAsync(Stream worker, VmBackupRequest request, BackupGuest guest, CancellationToken stop)
    {
        var gate = GateOf(guest.Files);
        var migrating = gate.Migrating;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop, migrating);
        try
        {
            await (
                request.Checkpoint is null
                    ? CaptureAsync(worker, request, guest, gate, ended)
                    : RelayAsync(worker, request.Checkpoint, guest.Files, gate, stop)
            );
        }
        catch (Exception error) when (error is HoldfastException or IOException or OperationCanceledException)
        {
            var cause =
                migrating.IsCancellationRequested ? "the guest is being migrated"
                : stop.IsCancellationRequested ? "the agent of its node is stopping"
                : error is OperationCanceledException ? "the worker was silent for too long"
                : error.Message.TrimEnd('.');
            await VmBackupProtocol.WriteAsync(worker, new VmBackupReply { Error = cause }, CancellationToken.None);
        }
    }

    /// <summary>Ends the guest's backups, and admits no other until the result is disposed.</summary>
    public async Task<IDisposable> SuspendAsync(GuestFiles files, CancellationToken cancellationToken)
    {
        var turn = await GateOf(files).EnterToMigrateAsync(cancellationToken);
        try
        {
            await CleanUpAsync(files, cancellationToken);
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    /// <summary>Keeps backups and migrations off until the result is disposed; null if one is at work.</summary>
    public IDisposable? TryExclude(GuestFiles files) =>
        File.Exists(files.CapturedMarker) ? null : GateOf(files).TryEnter();

    /// <summary>Finishes a clean-up that failed, or that an earlier agent did not get to.</summary>
    /// <returns>What is still wrong; null if nothing is, or if a backup is at work.</returns>
    public async Task<string?> RepairAsync(GuestFiles files, CancellationToken cancellationToken)
    {
        using var turn = files.NeedsCleanUp ? GateOf(files).TryEnter() : null;
        return turn is null ? null : await TryCleanUpAsync(files, cancellationToken);
    }

    private static HoldfastException Failure(string cause) => ResourceFailure.Of("start-failed", cause);

    private static async Task RelayAsync(
        Stream worker,
        string checkpoint,
        GuestFiles files,
        GuestGate gate,
        CancellationToken stop
    )
    {
        // Compared after connecting: the server of a later capture has the same socket and export names.
        await using var nbd = await UnixSockets.ConnectAsync(files.Nbd, stop);
        if (gate.Checkpoint != checkpoint)
            throw Failure("the capture has ended");
        await VmBackupProtocol.WriteAsync(worker, new VmBackupReply { Checkpoint = checkpoint }, stop);
        await StreamRelay.RunAsync(worker, nbd, stop);
    }

    private GuestGate GateOf(GuestFiles files) => _gates.GetOrAdd(files, _ => new());

    private async Task CaptureAsync(
        Stream worker,
        VmBackupRequest request,
        BackupGuest guest,
        GuestGate gate,
        CancellationTokenSource ended
    )
    {
        var watching = WatchWorkerAsync(worker, ended);
        try
        {
            using var turn = await gate.EnterAsync(ended.Token);
            try
            {
                await CleanUpAsync(guest.Files, ended.Token);
                using var qemu = await ConnectAsync(guest.Files, ended.Token) ?? throw Failure("qemu is not running");
                var reply = await BeginAsync(qemu, request, guest, ended.Token);
                gate.Checkpoint = reply.Checkpoint;
                await VmBackupProtocol.WriteAsync(worker, reply, ended.Token);
                await qemu.WatchAsync(ended.Token);
            }
            finally
            {
                gate.Checkpoint = null;
                await TryCleanUpAsync(guest.Files, CancellationToken.None); // RepairAsync retries and reports it.
            }
        }
        finally
        {
            await ended.CancelAsync();
            await watching;
        }
    }

    // A worker whose node has lost power does not close its connection.
    private async Task WatchWorkerAsync(Stream worker, CancellationTokenSource ended)
    {
        using var silence = new CancellationTokenSource(VmBackupProtocol.SilenceLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, ended.Token);
        try
        {
            var heartbeats = new byte[64];
            while (await worker.ReadAsync(heartbeats, either.Token) > 0)
                silence.CancelAfter(VmBackupProtocol.SilenceLimit);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The capture ends in any case.
        }

        await ended.CancelAsync();
    }

    private async Task<VmBackupReply> BeginAsync(
        GuestMonitor qemu,
        VmBackupRequest request,
        BackupGuest guest,
        CancellationToken token
    )
    {
        if (await qemu.StateAsync(token) is var state and not GuestMonitor.Running)
            throw Failure($"the guest is not running, but in the state {state}");
        var disks = GuestDisk.Parse(await qemu.BlockNodesAsync(token));
        if (!disks.Select(disk => disk.Path).SequenceEqual(guest.Disks))
            throw Failure("the guest has a restart pending, which changes its disks");

        var checkpoint =
            $"{time.GetUtcNow().ToUnixTimeMilliseconds():x12}{RandomNumberGenerator.GetHexString(16, true)}";
        var plans = disks
            .Select(disk =>
                BitmapPlan.Of(disk, request.Chain ?? "", request.Since?.GetValueOrDefault(disk.Path), checkpoint)
            )
            .ToList();
        await File.WriteAllBytesAsync(guest.Files.CapturedMarker, [], token);
        var capture = new DiskCapture(qemu, guest.Files, time);
        foreach (var (disk, plan, limit) in disks.Zip(plans, scratch.Reserve(guest.Files, disks)))
            await capture.PrepareAsync(disk, plan, scratch.PathOf(guest.Files), limit, token);

        var notFrozen = "the role does not set 'guest-agent: on'";
        if (guest.HasGuestAgent)
            notFrozen = await new GuestAgentClient(guest.Files, time).WhileFrozenAsync(
                () => capture.BeginAsync(disks, token),
                token
            );
        else
            await capture.BeginAsync(disks, token);

        await capture.StartServerAsync(token);
        List<CapturedDisk> captured = [];
        foreach (var (disk, plan) in disks.Zip(plans))
            captured.Add(await capture.ExportAsync(disk, plan, token));
        return new()
        {
            Checkpoint = checkpoint,
            NotFrozen = notFrozen,
            Disks = captured,
        };
    }

    private async Task<string?> TryCleanUpAsync(GuestFiles files, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(CleanUpLimit, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await CleanUpAsync(files, limit.Token);
            return File.Exists(files.FrozenMarker) ? "its guest agent does not confirm the thaw" : null;
        }
        catch (Exception error) when (error is HoldfastException or IOException or OperationCanceledException)
        {
            return error is OperationCanceledException ? "qemu does not answer" : error.Message.TrimEnd('.');
        }
    }

    private async Task CleanUpAsync(GuestFiles files, CancellationToken token)
    {
        if (!files.NeedsCleanUp)
            return;
        if (File.Exists(files.FrozenMarker))
            await new GuestAgentClient(files, time).ThawAsync();
        using var qemu = await ConnectAsync(files, token);
        if (qemu is null)
            files.DeleteMarkers();
        else
            await new DiskCapture(qemu, files, time).RemoveAsync(token);
        scratch.Release(files);
        File.Delete(files.CapturedMarker);
    }

    private async Task<GuestMonitor?> ConnectAsync(GuestFiles files, CancellationToken token)
    {
        try
        {
            return await GuestMonitor.TryConnectAsync(files.Monitor, () => Failure("qemu has exited"), time, token);
        }
        catch (SocketException error)
        {
            throw Failure($"qemu does not accept connections: {error.Message}");
        }
    }
}
