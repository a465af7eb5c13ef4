using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Cluster.Migration;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The source's side of a live migration. It ends with the guest either handed over or running here.</summary>
internal sealed class MigrationSender(MigrationServices services, MigrationAttempt attempt, ResourceContext context)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly GuestUnit _unit = new(context);
    private readonly TaskCompletionSource<GuestMonitor> _connected = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private GuestMonitor? _qemu;
    private MigrationConnection? _connection;
    private IDisposable? _backupsSuspended;

    /// <summary>A handover whose commit was sent can still arrive, until another change of the placement is seen.</summary>
    private bool _mayHaveHandedOver = attempt.IsInherited;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            var error = await attempt.RunAsync(
                [SendAsync, LimitTransferAsync, LimitSwitchoverAsync],
                cancellationToken
            );
            var recording = attempt.FailAsync(error, cancellationToken);

            // The record gets a head start in any case, or the target would report the cut connection as the cause.
            await (
                _mayHaveHandedOver
                    ? recording
                    : recording.CompletesWithinAsync(RetryPause, services.Time, cancellationToken)
            );
            if (!_mayHaveHandedOver || MigrationRules.MayResume(attempt.Placement, attempt.SourceEpoch, attempt.Id))
            {
                _connection?.Dispose();
                await TakeBackAsync(cancellationToken);
            }

            await recording;
        }
        finally
        {
            _connection?.Dispose();
            _qemu?.Dispose();
            _backupsSuspended?.Dispose();
        }
    }

    private static HoldfastException Failure(string cause) => ResourceFailure.Of("start-failed", cause);

    private async Task SendAsync(CancellationToken cancellationToken)
    {
        _backupsSuspended = await services.Backups.SuspendAsync(_unit.Files, cancellationToken);
        var qemu = _qemu = await _unit.ConnectAsync(_unit.MigrationSocket, cancellationToken);
        _connected.SetResult(qemu);
        await attempt.WaitUntilAsync(() => attempt.Current?.Stage == MigrationStage.Listening, cancellationToken);
        await RequireDeclaredGuestAsync(qemu, cancellationToken);
        if (GuestSettings.MigratesUnsafely(context.Resource))
            services.Journal.Add(
                "role.migration-unsafe",
                $"The guest of {attempt.Role} is emulated, and qemu can corrupt its memory in a live migration. Set '{GuestSettings.SafeTcgMigrationKey}: on'.",
                attempt.Role.Value
            );
        var cause = await TransferAsync(qemu, cancellationToken);
        if (cause is not null)
        {
            // The guest runs again. If the target broke the connection, it knows the better reason for the record.
            services.Journal.Add(
                "role.migration-error",
                $"qemu on {services.Node} could not send the guest of {attempt.Role}: {cause}",
                attempt.Role.Value
            );
            await Task.Delay(RetryPause, services.Time, cancellationToken);
            throw Failure($"qemu could not send the guest: {cause}");
        }

        await attempt.WaitUntilAsync(() => attempt.Current?.Stage == MigrationStage.Received, cancellationToken);
        _mayHaveHandedOver = true;
        await attempt.CommitAsync(
            placement => MigrationRules.HandOver(placement, attempt.Id, services.Time.GetUtcNow()),
            cancellationToken
        );
    }

    /// <summary>Returns why the transfer failed; null if the guest was sent.</summary>
    private async Task<string?> TransferAsync(GuestMonitor qemu, CancellationToken cancellationToken)
    {
        var port = attempt.Current?.Port ?? throw Failure("the migration has ended");
        try
        {
            var tls = new MigrationTls(services.Keys, attempt.Target);
            _connection = await MigrationConnection.OpenAsync(attempt.TargetAddress, port, tls, cancellationToken);
        }
        catch (SocketException error)
        {
            return $"port {port} of {attempt.TargetAddress} cannot be reached: {error.Message}";
        }
        catch (Exception error) when (error is AuthenticationException or IOException)
        {
            return $"the TLS handshake with {attempt.Target} failed: {error.Message}";
        }

        using var socket = _connection.Relay();
        return await qemu.SendAsync(socket, GuestSettings.BytesPerSecondOf(context.Resource), cancellationToken);
    }

    // The target has built its hardware from the declaration, which may have changed since this guest booted.
    private async Task RequireDeclaredGuestAsync(GuestMonitor qemu, CancellationToken cancellationToken)
    {
        var declared = VirtualMachineRoles.LiveGuestOf(attempt.View.Roles[attempt.Role].Value);
        var held = await _unit.FindAsync(cancellationToken);
        if (declared is null || held is null || !new GuestUnit(context with { Resource = declared }).Matches(held))
            throw Failure("the guest has a restart pending");
        if (await qemu.StateAsync(cancellationToken) is var state and not GuestMonitor.Running)
            throw Failure(
                state == GuestMonitor.DiskError
                    ? "the guest is paused, because its storage is full or fails"
                    : $"the guest is not running, but in the state {state}"
            );
    }

    private async Task LimitTransferAsync(CancellationToken cancellationToken)
    {
        var limit = GuestSettings.MigrationTimeoutOf(context.Resource);
        await Task.Delay(limit, services.Time, cancellationToken);
        throw Failure($"it exceeded the migration-timeout of {Durations.Format(limit)}");
    }

    private async Task LimitSwitchoverAsync(CancellationToken cancellationToken)
    {
        var qemu = await _connected.Task.WaitAsync(cancellationToken);
        await qemu.Paused.WaitAsync(cancellationToken);
        await Task.Delay(services.SwitchoverLimit, services.Time, cancellationToken);
        throw Failure($"the switchover did not finish within {Durations.Format(services.SwitchoverLimit)}");
    }

    // The disks may be unavailable for a while, and giving up would lose the guest's memory.
    private async Task TakeBackAsync(CancellationToken cancellationToken)
    {
        _qemu ??= await _unit.TryConnectAsync(_unit.MigrationSocket, cancellationToken);
        string? told = null;
        while (_qemu is { Ended.IsCompleted: false })
        {
            try
            {
                await _qemu.TakeBackAsync(cancellationToken);
                return;
            }
            catch (HoldfastException error)
            {
                await await Task.WhenAny(_qemu.Ended, Task.Delay(RetryPause, services.Time, cancellationToken));
                if (!_qemu.Ended.IsCompleted && told != error.Message)
                    services.Journal.Add(
                        "role.migration-stuck",
                        $"The guest of {attempt.Role} is paused on {services.Node} and cannot resume yet: {told = error.Message}",
                        attempt.Role.Value
                    );
            }
        }
    }
}
