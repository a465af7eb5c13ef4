using System.Net.Sockets;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Checks a guest on its owner: fails one that has crashed, and resumes one that a disk error has paused.</summary>
internal sealed class GuestHealth(ResourceContext context, GuestUnit unit)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>How long qemu or the guest agent may be silent before the status shows it.</summary>
    public static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly GuestAgent _agent = new(unit.Files, context.Time);
    private long? _qemuSilentSince;
    private long? _agentSilentSince;
    private string? _impairment;

    /// <summary>Returns why the guest has failed; null if it has not.</summary>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        if (await TryInspectAsync(cancellationToken) is not var (state, diskError, hasAgent))
        {
            // It is usually waiting for its storage, which a restart would not bring back.
            _agentSilentSince = null;
            if (Silence(ref _qemuSilentSince) >= SilenceLimit)
                Report(Impairments.Unresponsive, "qemu does not answer; it may be waiting for its storage");
            return null;
        }

        _qemuSilentSince = null;
        if (FailureOf(state) is { } failure)
            return failure;

        // A slow freeze for a backup must not count as a hang, which would restart the guest.
        if (hasAgent && !await _agent.PingAsync(cancellationToken))
            return new GuestAgentClient(unit.Files, context.Time).IsFreezing ? null : JudgeSilentAgent();

        _agentSilentSince = null;
        Report(Impairments.Paused, diskError);
        return null;
    }

    private static string? FailureOf(string state) =>
        state switch
        {
            GuestMonitor.Panicked => "the guest's kernel has panicked",
            GuestMonitor.WatchdogExpired => "the guest has hung, and its watchdog has expired",
            "internal-error" => "qemu has stopped the guest after an internal error",
            _ => null,
        };

    private async Task<(string State, string? DiskError, bool HasAgent)?> TryInspectAsync(
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(AnswerLimit, context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var qemu = await unit.ConnectAsync(unit.ControlSocket, limit.Token);
            var state = await qemu.StateAsync(limit.Token);
            if (state != GuestMonitor.DiskError)
                return (
                    state,
                    null,
                    state == GuestMonitor.Running && await GuestAgent.IsStartedAsync(qemu, limit.Token)
                );

            // qemu repeats the requests, and pauses again if they still fail. The next check tells.
            var cause = await DescribeDiskErrorAsync(qemu, limit.Token);
            await qemu.TryExecuteAsync("cont", null, limit.Token);
            return (state, cause, false);
        }
        catch (Exception error) when (error is HoldfastException or SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null; // The leash reports an exit.
        }
    }

    private async Task<string> DescribeDiskErrorAsync(GuestMonitor qemu, CancellationToken cancellationToken)
    {
        var drives = (await qemu.ExecuteAsync("query-block", null, cancellationToken))!.AsArray();
        var failed = drives.FirstOrDefault(drive => (string?)drive!["io-status"] is not (null or "ok"));
        var node = (string?)failed?["inserted"]?["node-name"] ?? "";
        var disk = context
            .Resource.Phrases("disks")
            .Where((_, index) => node.EndsWith($"disk{index}", StringComparison.Ordinal))
            .FirstOrDefault("one of its disks");
        return (string?)failed?["io-status"] == "nospace"
            ? $"there is no space left for {disk}"
            : $"I/O fails on {disk}";
    }

    private string? JudgeSilentAgent()
    {
        var (silence, timeout) = (Silence(ref _agentSilentSince), GuestSettings.GuestAgentTimeoutOf(context.Resource));
        if (silence >= timeout)
            return $"its guest agent did not answer within the guest-agent-timeout of {Durations.Format(timeout)}";

        var wasUnresponsive = _impairment?.StartsWith(Impairments.Unresponsive, StringComparison.Ordinal) == true;
        Report(
            Impairments.Unresponsive,
            silence >= SilenceLimit || wasUnresponsive ? "its guest agent does not answer" : null
        );
        return null;
    }

    private TimeSpan Silence(ref long? since) => context.Time.GetElapsedTime(since ??= context.Time.GetTimestamp());

    // Reported at each check, because this object may have replaced one that reported something else.
    private void Report(string condition, string? cause)
    {
        var impairment = cause is null ? null : Impairments.Describe(condition, cause);
        context.ReportImpairment(impairment);
        if (impairment == _impairment)
            return;

        var guest = $"The guest of {context.Role.Name}";
        _impairment = impairment;
        if (impairment is null)
            context.Tell("resource.recovered", $"{guest} is working again.");
        else if (condition == Impairments.Paused)
            context.Tell("resource.paused", $"{guest} is {impairment}. It resumes when the disk works again.");
        else
            context.Tell("resource.unresponsive", $"{guest} is {impairment}.");
    }
}
