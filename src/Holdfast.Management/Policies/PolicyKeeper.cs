using Holdfast.Contracts.Policies;
using Holdfast.Management.Hosting;
using Holdfast.Management.Recoveries;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Policies;

/// <summary>Makes the jobs follow their policies when a vault or the inventory changes (ADR 162).</summary>
internal sealed partial class PolicyKeeper(
    PolicyDesk policies,
    PolicyJobService jobs,
    ClusterFollower follower,
    FormatGuard formats,
    ILogger<PolicyKeeper> logger
)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(2);
    public static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(20);

    private object? _reconciled;

    /// <summary>Does a round, unless the last one left nothing to do and its inputs are the same.</summary>
    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        object inputs = (follower.View?.Roles, policies.Inputs, formats.Known);
        if (!follower.IsCurrent || !inputs.Equals(_reconciled))
            _reconciled = await ReconcileAsync(_ => true, cancellationToken) is [] ? inputs : null;
        return Interval;
    }

    /// <summary>Changes a vault's registration, and updates the jobs of its policies at once.</summary>
    /// <returns>The result of the change, and a warning if a job does not have the vault's new settings.</returns>
    public async Task<(T Result, string? Warning)> FollowAsync<T>(
        string vault,
        Func<Task<T>> change,
        CancellationToken token
    )
    {
        // A job of an earlier release can be recognized as unedited only while it still matches its policy.
        await ReconcileAsync(UsesVault, token);
        var result = await change();
        var problems = await ReconcileAsync(UsesVault, token);
        return (result, problems.Count == 0 ? null : string.Join(' ', problems));

        bool UsesVault(Policy policy) => HasJobsFor(policy, vault);
    }

    /// <summary>Whether the jobs of any policy follow a vault.</summary>
    public bool IsUsed(string vault) => policies.All.Any(policy => HasJobsFor(policy, vault));

    private static bool HasJobsFor(Policy policy, string vault) =>
        !policy.Things.IsEmpty && policy.AllVaults.Contains(vault);

    /// <returns>One sentence for each policy whose jobs still differ from it.</returns>
    private async Task<List<string>> ReconcileAsync(Func<Policy, bool> isChosen, CancellationToken token)
    {
        List<string> problems = [];
        if (!policies.All.Any(isChosen))
            return problems;
        using var turn = await policies.LockAsync(token);
        try
        {
            var format = await policies.ReadFormatAsync(token);
            var roles = (await policies.RolesAsync(token)).ToList();
            foreach (var policy in policies.All.Where(isChosen))
            {
                try
                {
                    await jobs.ReconcileAsync(
                        policy,
                        roles,
                        format,
                        (verb, names) => Report(policy, verb, names),
                        token
                    );
                    if (policies.Compile(policy).Problems is [var first, ..])
                        problems.Add($"The jobs of policy {policy.Name} are unchanged: {PolicyText.AsWritten(first)}");
                    else if (jobs.Compare(policy, roles, format).Unconfirmed is [_, ..] held)
                        problems.Add(PolicyStatusRules.DescribeUnconfirmed(policy.Name, held));
                }
                catch (HoldfastException error)
                {
                    Log.NotReconciled(logger, policy.Name, error.Message); // The others are still looked after.
                    problems.Add($"The jobs of policy {policy.Name} are not updated yet: {error.Message}");
                }
            }
        }
        catch (HoldfastException error)
        {
            Log.NotRead(logger, error.Message);
            problems.Add($"The jobs of its policies are not updated yet: {error.Message}");
        }

        return problems;
    }

    private void Report(Policy policy, string verb, IEnumerable<string> names)
    {
        var list = string.Join(", ", names);
        if (verb == "deleted")
            Log.LogJobsDeleted(logger, policy.Name, list, policy.Vaults[0]);
        else
            Log.Written(logger, policy.Name, verb, list);
    }

    private static partial class Log // Event ids 6320-6339: policies.
    {
        [LoggerMessage(6320, LogLevel.Information, "Policy {Policy} {Verb} jobs: {Jobs}")]
        public static partial void Written(ILogger logger, string policy, string verb, string jobs);

        [LoggerMessage(6321, LogLevel.Warning, "Cannot reconcile policy {Policy}: {Reason}")]
        public static partial void NotReconciled(ILogger logger, string policy, string reason);

        [LoggerMessage(6322, LogLevel.Warning, "Cannot reconcile policies: {Reason}")]
        public static partial void NotRead(ILogger logger, string reason);

        [LoggerMessage(
            6323,
            LogLevel.Warning,
            "Policy {Policy} deleted log jobs {Jobs}, which split WAL between vaults; WAL now goes only to {Vault}. "
                + "Take a new base backup"
        )]
        public static partial void LogJobsDeleted(ILogger logger, string policy, string jobs, string vault);
    }
}
