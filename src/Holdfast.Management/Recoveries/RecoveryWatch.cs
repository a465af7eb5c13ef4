using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Alerts;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Vaults;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Recoveries;

/// <summary>
/// Polls the recoveries for problems and for new snapshots. It is a rule of its own, so that a slow node delays no
/// other alert.
/// </summary>
internal sealed partial class RecoveryWatch(
    AgentLink agent,
    AlertService alerts,
    VaultDesk vaults,
    ClusterFollower follower,
    TimeProvider time,
    ILogger<RecoveryWatch> logger
)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // A recovery that is started with a command does not announce itself, so the polling cannot stop altogether.
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan StandInInterval = TimeSpan.FromMinutes(1);

    private readonly HungRecoveries _hung = new();
    private HashSet<string> _cataloged = [];
    private long? _listedForStandIn;
    private long? _idleSince;

    private bool IsAnyDeclared =>
        follower.Status?.Roles.Any(role => role.Resources.Any(one => RecoveryResources.KindOf(one.Type) is not null))
        ?? false;

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        FollowStandIns();
        if (
            _idleSince is { } since
            && IdleInterval - time.GetElapsedTime(since) is { Ticks: > 0 } rest
            && !IsAnyDeclared
        )
            return rest;
        try
        {
            var list = await agent.CallAsync(RecoveryApi.List, cancellationToken);
            var open = alerts
                .State.Alerts.Values.Where(alert => alert.Holds && alert.Source == RecoverySignals.Source)
                .Select(alert => alert.Signal);
            var signals = RecoverySignals.Of(list, open, _hung.Observe(list, time.GetUtcNow()));
            await alerts.TellAsync(new AlertInput.Observed(RecoverySignals.Source, signals), cancellationToken);
            RefreshCatalogs(list);
            _idleSince = list.Recoveries.Count == 0 && signals.IsEmpty ? time.GetTimestamp() : null;
            return _idleSince is null || IsAnyDeclared ? Interval : IdleInterval;
        }
        catch (HoldfastException error)
        {
            Log.NotListed(logger, error.Message);
            return Interval;
        }
    }

    // An appliance is no member of this cluster, so nothing announces the backups that it makes of a stand-in.
    private void FollowStandIns()
    {
        if (
            follower.Status?.SharedVolumes?.Any(disk => disk.IsOnStandIn) != true
            || (_listedForStandIn is { } last && time.GetElapsedTime(last) < StandInInterval)
        )
            return;
        _listedForStandIn = time.GetTimestamp();
        foreach (var vault in vaults.All)
            vaults.Outdate(vault.Name);
    }

    private void RefreshCatalogs(RecoveryList list)
    {
        var backedUp = list.Recoveries.Where(recovery => recovery.Backup?.Snapshot is not null).ToList();
        foreach (var recovery in backedUp.Where(recovery => !_cataloged.Contains(recovery.Backup!.Snapshot!)))
        {
            foreach (
                var vault in vaults.All.Where(vault => vault.Location.TrimEnd('/') == recovery.Vault?.TrimEnd('/'))
            )
                vaults.Outdate(vault.Name);
        }

        _cataloged = [.. backedUp.Select(recovery => recovery.Backup!.Snapshot!)];
    }

    private static partial class Log // Event ids 6700-6719: recoveries.
    {
        [LoggerMessage(6700, LogLevel.Warning, "Cannot check the recoveries for problems: {Reason}")]
        public static partial void NotListed(ILogger logger, string reason);
    }
}
