using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Assembles a <see cref="SyncStatus"/> from the parts of a session.</summary>
internal static class StatusBuilder
{
    public static SyncStatus Build(SessionContext context, List<EndpointSlot> slots, List<Route> routes)
    {
        var hold = routes.Select(context.Holds.HoldOf).FirstOrDefault(hold => hold is not null);
        var waitReason = hold?.Message ?? WaitReasons(slots, routes).FirstOrDefault(reason => reason is not null);
        var (conflicts, warnings) = context.Log.Recent();
        var failures = routes
            .SelectMany(route => route.Failures(SyncStatus.MaxListed))
            .DistinctBy(failure => (failure.Endpoint, failure.Path));
        return new()
        {
            State =
                hold is not null ? SyncState.Paused
                : waitReason is not null ? SyncState.Waiting
                : slots.Exists(slot => slot.Current is null) ? SyncState.Connecting
                : slots.Exists(slot => slot.Current is not { IsScanned: true }) ? SyncState.Scanning
                : routes.TrueForAll(route => route.IsIdle) ? SyncState.Idle
                : SyncState.Syncing,
            WaitReason = waitReason,
            Hold = hold,
            Endpoints = slots.ConvertAll(slot => Describe(context, slot, routes)),
            Totals = context.Log.Totals,
            BytesTransferred = context.Log.BytesTransferred,
            BytesProcessed = context.Log.BytesProcessed,
            Conflicts = conflicts,
            FailedPaths = slots.Sum(slot => (long)slot.FailedPaths.Count),
            Warnings = context.Log.Warnings,
            Failures = [.. failures.Concat(warnings).Take(SyncStatus.MaxListed)],
        };
    }

    private static IEnumerable<string?> WaitReasons(List<EndpointSlot> slots, List<Route> routes) =>
        slots
            .Select(slot => slot.WaitReason is { } reason ? $"Waiting for {slot.Name}: {reason}" : null)
            .Concat(
                routes.Select(route => route.Error is { } error ? $"Waiting to retry after an error: {error}" : null)
            )
            .Concat(routes.Select(route => route.Full is { } name ? $"Waiting for free space at {name}." : null));

    private static EndpointStatus Describe(SessionContext context, EndpointSlot slot, List<Route> routes)
    {
        var connection = slot.Current;
        var backlogs = routes
            .SelectMany(route => Sides.Both.Where(side => route.Slots[side] == slot).Select(route.BacklogOf))
            .ToList();
        var since = backlogs
            .Select(backlog => backlog.Since)
            .Append(connection is { IsScanned: true } ? null : slot.DownSince)
            .Min();
        return new()
        {
            Name = slot.Name,
            Connected = connection is not null && slot.WaitReason is null,
            WaitReason = slot.WaitReason,
            Description = slot.Description,
            Files = connection?.State.Files ?? 0,
            Backlog = backlogs.Sum(backlog => backlog.Backlog.Items) + slot.FailedPaths.Count,
            BacklogBytes = backlogs.Sum(backlog => backlog.Backlog.Bytes),
            Lag = context.Now - since ?? TimeSpan.Zero,
        };
    }
}
