using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery;

/// <summary>Waits for a role within a step, and reports what it does. It outlasts a restart of the agent or a failover.</summary>
internal sealed class RoleWatch(DisasterRecoveryContext context, IClusterClient cluster)
{
    private const int MostStarts = 2;

    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(10);

    /// <exception cref="HoldfastException">The cluster was unavailable, or the role blocked, for two minutes.</exception>
    public async Task<RoleSummary> UntilAsync(
        string name,
        Func<RoleSummary, bool> isReached,
        CancellationToken cancellationToken
    )
    {
        var (shown, lastProgress) = ("", context.Time.GetTimestamp());
        while (true)
        {
            var asked = context.Time.GetTimestamp();
            var isOverdue = context.Time.GetElapsedTime(lastProgress) > Retry.OutageLimit;
            try
            {
                var role = (await cluster.CallAsync(RoleApi.Get.At(name), cancellationToken)).Summary;
                Show(Describe(role));
                if (isReached(role))
                    return role;
                if (!role.Blocked)
                    lastProgress = context.Time.GetTimestamp();
                else if (isOverdue)
                    throw Stuck(role, "role.blocked", "is blocked");
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable && !isOverdue)
            {
                Show(error.Message);
            }

            var pause = PollPace.After(context.Time.GetElapsedTime(asked), Interval);
            await Task.Delay(pause, context.Time, cancellationToken);
        }

        void Show(string line)
        {
            if (line != shown)
                context.Say($"  {shown = line}");
        }
    }

    /// <summary>Waits until a role is online, unless it is set to offline.</summary>
    public Task<RoleSummary> UntilStartedAsync(string name, CancellationToken cancellationToken) =>
        UntilAsync(
            name,
            role => role.Desired == DesiredState.Offline || RequireNotFailed(role).State == "online",
            cancellationToken
        );

    /// <summary>Waits until a role has kept running, unless it is set to offline.</summary>
    /// <remarks>A failed role is retried, so the phase alone could be missed, and the wait would never end.</remarks>
    /// <exception cref="HoldfastException">Code <c>role.failed</c>: it failed, or two owners gave it up.</exception>
    public Task<RoleSummary> UntilSettledAsync(string name, CancellationToken cancellationToken)
    {
        HashSet<string> epochs = [];
        string? failure = null;
        long? runningSince = null;
        return UntilAsync(name, IsDecided, cancellationToken);

        bool IsDecided(RoleSummary role)
        {
            if (role.Desired == DesiredState.Offline)
                return true;
            runningSince = IsSettled(RequireNotFailed(role)) ? runningSince ?? context.Time.GetTimestamp() : null;
            if (runningSince is { } since)
                return context.Time.GetElapsedTime(since) >= StableAfter;
            failure = role.Resources.FirstOrDefault(one => one.State == "failed")?.Reason ?? failure;
            if (role.Owner is not null && epochs.Add(role.Epoch) && epochs.Count > MostStarts)
                throw Stuck(role with { Reason = failure ?? "it keeps restarting" }, "role.failed", "failed");
            return false;
        }
    }

    public static bool IsSettled(RoleSummary role) =>
        role is { State: "online", Settling: false, Desired: DesiredState.Online };

    /// <exception cref="HoldfastException">Code <c>role.failed</c>.</exception>
    public static RoleSummary RequireNotFailed(RoleSummary role) =>
        role.Phase == PlacementPhase.Failed ? throw Stuck(role, "role.failed", "failed") : role;

    /// <summary>Somebody has asked for the opposite meanwhile; null while nobody has.</summary>
    public static HoldfastException? Overruled(RoleSummary role, DesiredState wanted) =>
        role.Desired == wanted
            ? null
            : new(
                ErrorKind.Conflict,
                "role.overruled",
                $"Another request changed the desired state of role '{role.Name}' to {Phrases.Word(role.Desired)}.",
                $"See 'holdfast events --role {role.Name}'."
            );

    private static string Describe(RoleSummary role)
    {
        var starting = role.Resources.Where(one => one.State == "starting").Select(one => $"{one.Name} {one.Reason}");
        var detail = string.Join("; ", starting.DefaultIfEmpty($"{role.State} ({role.Reason.TrimEnd('.')})"));
        return $"{role.Name}{(role.Owner is null ? "" : $" on {role.Owner}")}: {detail}";
    }

    private static HoldfastException Stuck(RoleSummary role, string code, string state) =>
        new(
            ErrorKind.Conflict,
            code,
            $"Role {role.Name} {state}: {role.Reason.TrimEnd('.')}.",
            $"See 'holdfast role explain {role.Name}'."
        );
}
