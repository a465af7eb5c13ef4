using System.Collections.Concurrent;
using System.Net.Sockets;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Linux.Network;
using Holdfast.Protection.Ranges;

namespace Holdfast.Workers.Jobs;

/// <summary>A guest's disks at one instant. The agent of its node keeps them readable until this is disposed.</summary>
internal sealed class VmCapture(AssignedVm vm, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan CauseLimit = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _ended = new();
    private readonly ConcurrentDictionary<string, ConcurrentBag<NbdReadClient>> _idle = [];
    private NetworkStream? _control;
    private Task _heartbeats = Task.CompletedTask;
    private string? _checkpoint;

    public static HoldfastException Failed(string role, string cause) =>
        new(
            ErrorKind.Unavailable,
            "vm-backup.failed",
            $"The disks of VM {role} cannot be backed up: {cause}. No snapshot was saved.",
            $"The run is retried. Check the guest with 'holdfast role show {role}'."
        );

    /// <summary>Waits for any other backup of the guest, and captures it.</summary>
    public async Task<VmBackupReply> BeginAsync(string chain, Dictionary<string, string> since, CancellationToken token)
    {
        _control = await SendAsync(
            new(VmBackupRequest.CurrentVersion, vm.Role) { Chain = chain, Since = since },
            token
        );
        _heartbeats = SendHeartbeatsAsync(_control);
        var reply = Require(await VmBackupProtocol.ReadReplyAsync(_control, token));
        _checkpoint = reply.Checkpoint;
        return reply;
    }

    /// <summary>Returns the disk's size and what to read of it: its changes, or else whatever is not zero.</summary>
    public async Task<(long Length, RangeSet Ranges)> MapAsync(
        CapturedDisk disk,
        string? changes,
        CancellationToken token
    )
    {
        await using var client = await OpenAsync(disk, changes ?? NbdReadClient.Allocation, token);
        var ranges = await client.FindExtentsAsync(
            flags => changes is null ? (flags & NbdReadClient.ZeroFlag) == 0 : (flags & NbdReadClient.DirtyFlag) != 0,
            token
        );
        return (client.Length, ranges);
    }

    /// <summary>May be called concurrently.</summary>
    public async Task ReadAsync(CapturedDisk disk, long offset, Memory<byte> buffer, CancellationToken token)
    {
        var idle = _idle.GetOrAdd(disk.Export, _ => []);
        var client = idle.TryTake(out var open) ? open : await OpenAsync(disk, NbdReadClient.Allocation, token);
        try
        {
            await client.ReadAsync(offset, buffer, token);
            idle.Add(client);
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    /// <summary>Turns the failure of a connection into an error with its cause, which the agent may know better.</summary>
    public async Task<HoldfastException> ExplainAsync(Exception error)
    {
        var reported = _control is not null && _checkpoint is not null ? await TryReadCauseAsync(_control) : null;
        return Failed(
            vm.Role,
            reported
                ?? (
                    error is BlockDeviceException
                        ? $"qemu reported {error.Message}; the guest may have overwritten more than the scratch space on its node holds"
                        : error.Message.TrimEnd('.')
                )
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _idle.Values.SelectMany(clients => clients))
            await client.DisposeAsync();
        await _ended.CancelAsync();
        await Task.WhenAny(_heartbeats);
        if (_control is not null)
            await _control.DisposeAsync();
        _ended.Dispose();
    }

    private VmBackupReply Require(VmBackupReply reply) =>
        reply.Error is null ? reply
        : !reply.IsRefused ? throw Failed(vm.Role, reply.Error)
        : throw new HoldfastException(
            ErrorKind.Forbidden,
            "vm-backup.refused",
            $"The disks of VM {vm.Role} cannot be backed up: {reply.Error}.",
            "Let the job's user read all of the VM's disks, or set user: root."
        );

    private async Task<string?> TryReadCauseAsync(NetworkStream control)
    {
        using var limit = new CancellationTokenSource(CauseLimit, time);
        try
        {
            return (await VmBackupProtocol.ReadReplyAsync(control, limit.Token)).Error;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return error is IOException ? "the connection to its node was lost" : null;
        }
    }

    private async Task SendHeartbeatsAsync(NetworkStream control)
    {
        using var timer = new PeriodicTimer(VmBackupProtocol.HeartbeatInterval, time);
        while (await timer.WaitForNextTickAsync(_ended.Token))
            await control.WriteAsync(new byte[1], _ended.Token);
    }

    private async Task<NetworkStream> SendAsync(VmBackupRequest request, CancellationToken token)
    {
        var stream = await UnixSockets.ConnectAsync(vm.Socket, token);
        try
        {
            await VmBackupProtocol.WriteAsync(stream, request, token);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private async Task<NbdReadClient> OpenAsync(CapturedDisk disk, string context, CancellationToken token)
    {
        var stream = await SendAsync(new(VmBackupRequest.CurrentVersion, vm.Role) { Checkpoint = _checkpoint }, token);
        try
        {
            if ((await VmBackupProtocol.ReadReplyAsync(stream, token)).Error is { } error)
                throw new IOException(error);
            return await NbdReadClient.OpenAsync(stream, disk.Export, context, token);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }
}
