using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Jobs;

/// <summary>Converts between the sync library's types and the cluster's, which must not reference each other.</summary>
internal static class SessionMapping
{
    public static SyncOptions OptionsOf(
        SessionConfig config,
        Func<string, CancellationToken, Task<ISyncEndpoint>> connect,
        TimeProvider time
    ) =>
        new()
        {
            Endpoints =
            [
                .. config.Spec.Endpoints.Select(endpoint => new SessionEndpoint(endpoint.Name, cancellationToken =>
                    connect(endpoint.Name, cancellationToken)
                )
                {
                    Membership = endpoint.Membership,
                }),
            ],
            Rule = config.Spec.Mode switch
            {
                SyncMode.Copy => SyncRule.Copy,
                SyncMode.Mirror => SyncRule.Mirror,
                SyncMode.NewerOnly => SyncRule.NewerOnly,
                SyncMode.MultiWay => SyncRule.MultiWay,
                var mode => throw new ArgumentOutOfRangeException(nameof(config), mode, "Unknown sync rule."),
            },
            SyncId = config.Sync,
            Epoch = config.Epoch,
            CreateRoots = false, // A missing directory may be an unmounted disk.
            BandwidthLimit = config.BytesPerSecond,
            Access =
                config.IsUpgrading ? AccessRules.Unchecked
                : config.Spec.NumericIds ? AccessRules.Numbers
                : AccessRules.Names,
            Brake = new()
            {
                Enabled = config.Spec.Brake.Enabled,
                MaxDeletions = config.Spec.Brake.MaxDeletions,
                MaxPercent = config.Spec.Brake.MaxPercent,
            },
            Time = time,
        };

    public static SessionPhase PhaseOf(SyncState state) =>
        state switch
        {
            SyncState.Scanning => SessionPhase.Scanning,
            SyncState.Syncing => SessionPhase.Syncing,
            SyncState.Idle => SessionPhase.Idle,
            SyncState.Waiting => SessionPhase.Waiting,
            SyncState.Paused => SessionPhase.Held,
            _ => SessionPhase.Connecting,
        };

    public static SyncCounters CountersOf(SyncStatus status) =>
        new(status.Totals.Changes, status.BytesTransferred, status.BytesSaved, status.Totals.Conflicts);

    public static HeldChange? HeldOf(SyncHold? hold) =>
        hold is null
            ? null
            : new(
                hold.Id,
                hold.Message,
                hold.Source,
                hold.Deletions,
                hold.Overwrites,
                [.. hold.Examples.Select(path => path.ToString())],
                hold.Since,
                CanReject: hold.Reason is not (HoldReason.ReplacedRoot or HoldReason.AccessChange)
            )
            {
                Alternative = hold.Alternative("set numeric-ids: true"),
            };

    public static SyncConflictInfo InfoOf(SyncConflict conflict) =>
        new(conflict.Path.ToString(), conflict.ConflictCopy.ToString(), conflict.Endpoint, conflict.Time);

    public static SyncFailureInfo InfoOf(SyncFailure failure) =>
        new(failure.Path.ToString(), failure.Endpoint, failure.Code, failure.Message, failure.Time, failure.IsWarning);
}
