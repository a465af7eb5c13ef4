using Holdfast.Cli.Clusters;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Logs;
using Holdfast.Cli.Output;
using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary>Waits until roles are as they should be, and says on the way what they are doing. It ends early when they will not be so by themselves.</summary>
internal static class RoleWait
{
    // A node that takes its lease, or renews it late, passes for none: only what stays blocked is.
    private static readonly TimeSpan BlockedLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SyncPollInterval = TimeSpan.FromMilliseconds(250);

    /// <param name="before">The epoch at which a failure is old news; a failure at a later one ends the wait.</param>
    /// <param name="missed">What became of the role instead of what was asked for; null while it may still come.</param>
    /// <exception cref="WaitTimeoutException">It took longer than <paramref name="limit"/>.</exception>
    /// <exception cref="HoldfastException">Codes <c>role.failed</c>, <c>role.blocked</c>, <c>role.not-found</c>, or what <paramref name="missed"/> returns: it will not happen by itself.</exception>
    public static async Task UntilAsync(
        Invocation run, IReadOnlyCollection<string> roles, string title, TimeSpan limit, Func<RoleSummary?, bool> reached, Epoch? before, CancellationToken cancellationToken,
        Func<RoleSummary, HoldfastException?>? missed = null)
    {
        using var over = new CancellationTokenSource(limit, run.Surroundings.Time);
        using var stuck = new CancellationTokenSource(Timeout.InfiniteTimeSpan, run.Surroundings.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, stuck.Token, cancellationToken);
        var last = roles.ToDictionary(role => role, _ => "no status received");
        RoleSummary? blocked = null, failed = null;
        HashSet<string> seen = [];
        try
        {
            await ProgressView.RunAsync(run.Report, title, async say =>
            {
                await foreach (var status in StatusStream.FollowAsync(run, either.Token))
                {
                    var left = 0;
                    RoleSummary? waits = null;
                    foreach (var name in roles)
                    {
                        if (status.Syncs.Contains(name))
                        {
                            await PollSyncAsync(run, name, IsSyncDone, either.Token);
                            continue;
                        }

                        var role = status.Roles.FirstOrDefault(r => r.Name == name);
                        var sentence = role is null ? $"role {name} does not exist" : StatusChanges.RoleSentence(role);
                        if (last[name] != sentence) say(last[name] = sentence);
                        if (reached(role))
                        {
                            if (role is not { Settling: true }) continue;
                            seen.Add(name);
                            left++;
                            continue;
                        }

                        if (role is null && seen.Contains(name)) throw Gone(name);
                        if (role is not null) ThrowIfMissed(role);
                        if (role is not null) seen.Add(name);
                        if (role is { Blocked: true }) waits ??= role;
                        left++;
                    }
                    if (left == 0) return;
                    if (waits is null != blocked is null) stuck.CancelAfter(waits is null ? Timeout.InfiniteTimeSpan : BlockedLimit);
                    blocked = waits;
                }
            });
        }
        catch (HoldfastException) when (failed is not null)
        {
            await LastOutputText.WriteBeforeErrorAsync(run, failed.Name, cancellationToken);
            throw;
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new WaitTimeoutException($"Timed out after {Durations.Format(limit)}: {string.Join("; ", last.Values)}.", $"The operation continues in the background; see 'holdfast events --role {roles.First()}' and 'holdfast role explain {roles.First()}'.");
        }
        catch (OperationCanceledException) when (stuck.IsCancellationRequested && !cancellationToken.IsCancellationRequested && blocked is not null)
        {
            throw Blocked(blocked);
        }

        bool IsSyncDone(RoleSummary sync)
        {
            last[sync.Name] = StatusChanges.RoleSentence(sync);
            if (reached(sync)) return true;
            ThrowIfMissed(sync);
            return false;
        }

        void ThrowIfMissed(RoleSummary role)
        {
            if (role.Phase == PlacementPhase.Failed && Epoch.Parse(role.Epoch) != before) throw Failed(failed = role);
            if (missed?.Invoke(role) is { } instead) throw instead;
        }
    }

    // The status stream has only the names of syncs.
    private static async Task PollSyncAsync(
        Invocation run,
        string name,
        Func<RoleSummary, bool> isDone,
        CancellationToken cancellationToken
    )
    {
        var get = RoleApi.Get.At(name);
        while (!isDone((await run.Agent.CallAsync(get, cancellationToken)).Summary))
            await Task.Delay(SyncPollInterval, run.Surroundings.Time, cancellationToken);
    }

    private static HoldfastException Gone(string name) =>
        new(ErrorKind.NotFound, "role.not-found", $"Role '{name}' was deleted while this command was waiting.", "See 'holdfast role list'.");

    private static HoldfastException Blocked(RoleSummary role) =>
        new(ErrorKind.Conflict, "role.blocked", $"Role '{role.Name}' is blocked: {role.Reason.TrimEnd('.')}.", $"It continues once the cause is fixed; see 'holdfast role explain {role.Name}'.");

    private static HoldfastException Failed(RoleSummary role) =>
        new(ErrorKind.Conflict, "role.failed", $"Role '{role.Name}' failed{(role.Owner is null ? "" : $" on {role.Owner}")}: {role.Reason.TrimEnd('.')}.", $"See 'holdfast role explain {role.Name}'; start it again with 'holdfast role start {role.Name}'.");
}
