using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Policies;

/// <summary>Gives new things the jobs that policies want for them: a volume that was mounted, a machine that joined. The only jobs it deletes are log jobs that would split a WAL archive.</summary>
internal sealed partial class PolicyKeeper(PolicyDesk policies, TimeProvider time, ILogger<PolicyKeeper> logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(20);

    /// <summary>Keeps until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var delay = FirstDelay; ; delay = Interval)
        {
            await Task.Delay(delay, time, cancellationToken);
            if (policies.All is not { IsEmpty: false } all) continue;
            try
            {
                var roles = (await policies.RolesAsync(cancellationToken)).ToList();
                foreach (var policy in all) await TryGrowAsync(policy, roles, cancellationToken);
            }
            catch (HoldfastException notNow)
            {
                Log.NotLooked(logger, notNow.Message);
            }
        }
    }

    private async Task TryGrowAsync(Policy policy, List<RoleSpec> roles, CancellationToken cancellationToken)
    {
        try
        {
            await GrowAsync(checks: false);
            if (await policies.DeleteSurplusLogJobsAsync(policy, roles, cancellationToken) is { IsEmpty: false } deleted) Log.LogJobsDeleted(logger, policy.Name, string.Join(", ", deleted), policy.Vaults[0]);

            // A check may run on other nodes. If one of them refuses it, new items must still get their backups.
            await GrowAsync(checks: true);
        }
        catch (HoldfastException notNow)
        {
            Log.NotGrown(logger, policy.Name, notNow.Message); // The others are looked after all the same.
        }

        async Task GrowAsync(bool checks)
        {
            if (await policies.GrowAsync(policy, roles, checks, cancellationToken) is not { IsEmpty: false } jobs)
                return;
            Log.Grown(logger, policy.Name, string.Join(", ", jobs));
            roles.AddRange(await policies.RolesAsync(jobs, cancellationToken)); // Others may share a new check.
        }
    }

    private static partial class Log // Event ids 6320-6339: policies.
    {
        [LoggerMessage(6320, LogLevel.Information, "Policy {Policy} created missing jobs: {Jobs}")]
        public static partial void Grown(ILogger logger, string policy, string jobs);

        [LoggerMessage(6321, LogLevel.Warning, "Cannot reconcile policy {Policy}: {Reason}")]
        public static partial void NotGrown(ILogger logger, string policy, string reason);

        [LoggerMessage(6322, LogLevel.Warning, "Cannot reconcile policies: {Reason}")]
        public static partial void NotLooked(ILogger logger, string reason);

        [LoggerMessage(6323, LogLevel.Warning, "Policy {Policy} deleted log jobs {Jobs}, which split WAL between vaults; WAL now goes only to {Vault}. Take a new base backup")]
        public static partial void LogJobsDeleted(ILogger logger, string policy, string jobs, string vault);
    }
}
