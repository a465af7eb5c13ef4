using Holdfast.Agent.Doors;
using Holdfast.Agent.Events;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Helpers;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers.Alerts;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Health;

/// <summary>
/// Sends the alert about a store outage while the management service cannot, because it has stopped with the other
/// roles. Of the nodes that reach each other, one sends (ADR 105).
/// </summary>
internal sealed class OutageAlerter(
    LocalNode local,
    LeaseModeReporter leaseMode,
    NodeProbe probe,
    CachedAlertSettings settings,
    string runDirectory,
    TimeProvider time,
    EventJournal journal
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HelperLimit = TimeSpan.FromMinutes(11); // A channel's command may take ten.

    private long? _outageSince;
    private OutageAlertState? _state;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            if (local.Feed.Current?.View is not { AlertSettings.IsEmpty: false } view)
                continue;

            var isDown = local.Feed.Trouble is not null || leaseMode.Warning is not null;
            var peers = isDown ? await probe.FindAsync(FailsafeRules.PeersOf(view, local.Name), cancellationToken) : [];
            isDown &= !peers.Any(peer => peer.HasQuorum);
            _outageSince = isDown ? _outageSince ?? time.GetTimestamp() : null;
            if (_state is not null || (isDown && IsSender(view, peers)))
                await NotifyAsync(cancellationToken);
        }
    }

    // Members come first, because a witness may lack the files and programs that channels use.
    private bool IsSender(ClusterView view, IReadOnlyList<NodeSighting> peers) =>
        !(leaseMode.RolesRun && ManagementPlacement.Where(view, local.Name) is not ManagementPlace.Nowhere)
        && view.Settings?.Maintenance?.IsInEffect(time.GetUtcNow()) != true
        && view.Nodes.GetValueOrDefault(local.Name).Value is { Intent: not NodeIntent.Evicted } self
        && peers.Select(peer => peer.Node).Append(self).MinBy(node => (node.Kind, node.Name)) == self;

    private async Task NotifyAsync(CancellationToken cancellationToken)
    {
        var request = new OutageAlertRequest(
            local.Identity.ClusterName,
            local.Name.Value,
            _outageSince is { } since ? time.GetElapsedTime(since) : null,
            settings.Documents(),
            settings.Secrets(),
            _state?.State
        );
        var outcome = await new HelperClient(runDirectory).CallAsync(
            AlertHelpers.NotifyOutage,
            request,
            async arguments =>
            {
                var spec = new ProcessSpec(Environment.ProcessPath!, arguments) { WorkingDirectory = "/" };
                var result = await ProcessRunner.RunAsync(
                    spec,
                    new() { TimeLimit = HelperLimit, Time = time },
                    cancellationToken
                );
                return new RunResult(result.ExitCode, TimedOut: false, result.Errors);
            }
        );
        var state = outcome.Require(crash => Looks.OwnCommand.Failed(crash.ExitCode, crash.Output));
        foreach (var report in state.Reports)
            journal.Add("alert.outage", report);

        // A node that has tried to send also reports the end. Until then, the sender is chosen anew each time.
        var hasBegun = _state is not null || state.Reports.Count > 0;
        _state = hasBegun && (request.Duration is not null || state.Undelivered > 0) ? state : null;
    }
}
