using Holdfast.Cluster.Migration;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The target's side of a live migration. It never lets the guest run: only the role's resource does.</summary>
internal sealed class MigrationReceiver(MigrationServices services, MigrationAttempt attempt, ResourceContext context)
{
    private readonly GuestUnit _unit = new(context);

    private CopyFate Fate =>
        MigrationRules.FateOfCopy(attempt.View, attempt.Role, attempt.Id, services.Node, context.Warrant.Incarnation);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await attempt.FailAsync(await attempt.RunAsync([ReceiveAsync], cancellationToken), cancellationToken);
        await attempt.WaitUntilAsync(() => Fate != CopyFate.Keep, cancellationToken);
        if (Fate == CopyFate.Discard)
            await _unit.KillAsync(cancellationToken);
    }

    private async Task ReceiveAsync(CancellationToken cancellationToken)
    {
        await _unit.StartAsync(attempt.Id, cancellationToken);
        using var qemu = await _unit.ConnectAsync(_unit.MigrationSocket, cancellationToken);

        // A commit may be retried for long, and must not announce a copy that has exited meanwhile.
        await await Task.WhenAny(AcceptAsync(qemu, cancellationToken), qemu.WatchAsync(cancellationToken));
        await qemu.WatchAsync(cancellationToken);
    }

    private async Task AcceptAsync(GuestMonitor qemu, CancellationToken cancellationToken)
    {
        using var connection = await WaitForSourceAsync(cancellationToken);
        using (var socket = connection.Relay())
            await qemu.ReceiveAsync(socket, cancellationToken);
        if (await qemu.WaitWhileAsync("inmigrate", cancellationToken) is var state and not GuestMonitor.Received)
            throw ResourceFailure.Of("start-failed", $"the guest arrived in the state {state}");

        await attempt.CommitAsync(placement => MigrationRules.Receive(placement, attempt.Id), cancellationToken);
    }

    private async Task<MigrationConnection> WaitForSourceAsync(CancellationToken cancellationToken)
    {
        var tls = new MigrationTls(services.Keys, attempt.Source);
        using var listener = new MigrationListener(attempt.TargetAddress, services.Time);
        var port = listener.Port;
        await attempt.CommitAsync(placement => MigrationRules.Listen(placement, attempt.Id, port), cancellationToken);
        var isReported = false;
        return await listener.AcceptAsync(tls, Report, cancellationToken);

        // Only once, so that a port scanner cannot fill the journal.
        void Report(string cause)
        {
            if (!isReported)
                services.Journal.Add(
                    "role.migration-error",
                    $"{services.Node} refused a connection for the guest of {attempt.Role}: {cause}",
                    attempt.Role.Value
                );
            isReported = true;
        }
    }
}
