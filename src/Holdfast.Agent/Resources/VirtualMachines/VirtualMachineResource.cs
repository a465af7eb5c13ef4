using System.Text.RegularExpressions;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>A guest on its owner: boots it, or resumes the copy that a live migration has brought here.</summary>
internal sealed partial class VirtualMachineResource(ResourceContext context, LiveMigrations migrations) : IResource
{
    // A lost owner that is only suspended keeps its locks until its leash ends it, or the storage revokes them.
    private static readonly TimeSpan DefaultStartTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LockRetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PowerButtonInterval = TimeSpan.FromSeconds(5);

    private readonly GuestUnit _unit = new(context);
    private readonly Epoch _epoch = context.Warrant.Epoch.ToEpoch();
    private GuestHealth? _health;

    public TimeSpan? CheckInterval => GuestHealth.Interval;

    public TimeSpan? StartTimeout =>
        context.Resource.StartTimeout == ResourceSpec.DefaultStartTimeout ? DefaultStartTimeout : null;

    public int ProcessId { get; private set; }

    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken)
    {
        if (!_unit.Matches(held))
            return false;

        switch (await TryReadStateAsync(cancellationToken))
        {
            case GuestMonitor.Running or GuestMonitor.SwitchingOver or GuestMonitor.Sent:
            case GuestMonitor.DiskError or GuestMonitor.Panicked or GuestMonitor.WatchdogExpired:
                ProcessId = held.ProcessId; // An interrupted migration is ended by its sender, a fault by the check.
                await PauseOnPanicAsync(cancellationToken);
                return true;
            case GuestMonitor.Received:
                await OnlineAsync(cancellationToken);
                return true;
            default:
                return false;
        }
    }

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await RunGuestAsync(cancellationToken);
                return;
            }
            catch (HoldfastException error) when (LockConflict().IsMatch(error.Message))
            {
                context.ReportWaiting("its disks are locked by another process, such as the qemu of a lost owner");
                await Task.Delay(LockRetryPause, context.Time, cancellationToken);
            }
        }
    }

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        var placement = migrations.PlacementOf(context.Role.Name);
        if (placement is not null && MigrationRules.IsHandedOver(placement))
        {
            await _unit.KillAsync(cancellationToken);
            return;
        }

        using var timeout = new CancellationTokenSource(context.Resource.StopTimeout, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // A stop of the role ends its migration, and no other can begin.
            await ShutDownAsync(mayTakeBack: placement is { Phase: PlacementPhase.Releasing }, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Tell(
                "resource.powered-off",
                $"The guest of {context.Role.Name} did not shut down within its stop-timeout of {Durations.Format(context.Resource.StopTimeout)}, so its power is cut."
            );
        }
        catch (HoldfastException)
        {
            // qemu has exited, or cannot run the guest any more.
        }

        await _unit.TerminateAsync(cancellationToken);
    }

    public Task<string?> CheckAsync(CancellationToken cancellationToken) =>
        (_health ??= new(context, _unit)).CheckAsync(cancellationToken);

    // Only a boot waits. A received copy would be stale after the other process has written.
    [GeneratedRegex("^qemu exited: .*Failed to (get .* lock|lock byte)")]
    private static partial Regex LockConflict();

    private async Task RunGuestAsync(CancellationToken cancellationToken)
    {
        var migration = await migrations.WaitForTurnAsync(context.Role.Name, _epoch, cancellationToken);
        var copy =
            migration is { } id && await _unit.FindAsync(cancellationToken) is { } held && _unit.IsCopyOf(held, id)
                ? held
                : null;
        if (copy is null)
            await context.VerifyDataAsync(cancellationToken);
        var processId = copy?.ProcessId ?? await _unit.StartAsync(migration: null, cancellationToken);
        using var qemu = await _unit.ConnectAsync(_unit.ControlSocket, cancellationToken);
        await qemu.ContinueAsync(cancellationToken);
        await qemu.AnnounceAsync(cancellationToken);
        ProcessId = processId;
        if (copy is not null)
            Tell(
                "role.migrated",
                $"The guest of {context.Role.Name} has resumed on {context.Node} after its live migration."
            );
        else if (context.HandedOver && migration is not null)
            Tell(
                "role.migration-lost",
                $"The guest of {context.Role.Name} was restarted on {context.Node}: its migrated copy had exited, or its configuration had changed."
            );
    }

    private async Task ShutDownAsync(bool mayTakeBack, CancellationToken cancellationToken)
    {
        using var qemu = await _unit.TryConnectAsync(_unit.ControlSocket, cancellationToken);
        if (qemu is null)
            return;
        if (mayTakeBack)
            await qemu.TakeBackAsync(cancellationToken);

        // A guest that is still booting misses the button, and one that shows a dialog may ignore it.
        var (agent, isAsked) = (new GuestAgent(_unit.Files, context.Time), false);
        while (
            await qemu.StateAsync(cancellationToken) is (GuestMonitor.Running or GuestMonitor.DiskError) and var state
        )
        {
            if (state == GuestMonitor.DiskError)
                await qemu.ContinueAsync(cancellationToken);
            await qemu.PressPowerButtonAsync(cancellationToken);
            if (!isAsked && await GuestAgent.IsStartedAsync(qemu, cancellationToken))
                isAsked = await agent.TryShutDownAsync(cancellationToken);
            await await Task.WhenAny(qemu.Ended, Task.Delay(PowerButtonInterval, context.Time, cancellationToken));
        }
    }

    // A qemu that an earlier release has started ignores a panic.
    private async Task PauseOnPanicAsync(CancellationToken cancellationToken)
    {
        using var qemu = await _unit.TryConnectAsync(_unit.ControlSocket, cancellationToken);
        if (qemu is not null)
            await qemu.TryExecuteAsync("set-action", new() { ["panic"] = "pause" }, cancellationToken);
    }

    private async Task<string?> TryReadStateAsync(CancellationToken cancellationToken)
    {
        using var qemu = await _unit.TryConnectAsync(_unit.ControlSocket, cancellationToken);
        try
        {
            return qemu is null ? null : await qemu.StateAsync(cancellationToken);
        }
        catch (HoldfastException)
        {
            return null; // The leash reports the exit.
        }
    }

    private void Tell(string kind, string message) =>
        migrations.Journal.Add(kind, message, context.Role.Name.Value, context.Resource.Name.Value, _epoch.ToString());
}
