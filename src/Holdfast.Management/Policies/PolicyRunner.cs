using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Link;
using Holdfast.Management.People;

namespace Holdfast.Management.Policies;

/// <summary>Starts the backups of a policy on request.</summary>
internal sealed class PolicyRunner(
    AgentLink agent,
    PolicyDesk policies,
    PolicyJobService reconciler,
    Recoveries.FormatGuard format
)
{
    private const string FleetHint = "Start each fleet machine with 'holdfast fleet backup MACHINE'.";

    public async Task<PolicyRunResult> RunAsync(string name, string? item, Person by, CancellationToken stop)
    {
        var policy = policies.Require(name);
        if (policy.Suspended)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "policy.suspended",
                $"Policy {name} is suspended.",
                "Remove 'suspended' from the policy."
            );

        var jobs = SelectBackups(policy, item, await agent.CallAsync(JobApi.List, stop));
        List<PolicyRun> runs = [];
        foreach (var job in jobs)
            runs.Add(await StartAsync(job, by, stop));
        var compiled = policies.Compile(policy);
        runs.AddRange(
            from wanted in compiled.Jobs
            where wanted.Purpose == "backup" && jobs.TrueForAll(job => job.Name != wanted.Name)
            where item is null || DisplayNames.Matches(wanted.Thing!, item)
            select new PolicyRun(
                wanted.Name,
                DisplayNames.OfJob(name, wanted.Thing, null, wanted.Vault),
                null,
                "It has no backup job yet. One is created within two minutes."
            )
        );
        var warnings = compiled
            .Problems.Select(one =>
                $"The policy is not valid now, so items may be missing: {PolicyText.AsWritten(one)}"
            )
            .ToList();
        var roles = await policies.RolesAsync(jobs.Select(job => job.Name), stop);
        var misdirected = reconciler.Compare(policy, roles, format.Known).Misdirected;
        warnings.AddRange(
            misdirected.Select(job =>
                $"{PolicyStatusRules.DescribeMisdirected(job)} See 'holdfast policy confirm {name} --dry-run'."
            )
        );
        if (policy.Fleet is not null && item is null)
            warnings.Add($"The fleet items were not started. {FleetHint}");
        var begun = runs.Count(run => run.HasBegun);
        var queued = runs.Count(run => run.Run is not null) - begun;
        return new(
            queued == 0 && begun > 0
                ? $"Policy {name} continues {Plural.Of(begun, "backup")} that had already begun."
                : $"Policy {name} has queued {Plural.Of(queued, "backup")}"
                    + (begun == 0 ? "." : $", and continues {begun} that had already begun."),
            runs,
            warnings,
            IsValid: compiled.Problems.IsEmpty && misdirected.IsEmpty
        );
    }

    /// <summary>Selects by kind: this request needs no approval, so it must never start a prune or a restore.</summary>
    internal static List<JobInfo> SelectBackups(Policy policy, string? item, IEnumerable<JobInfo> all)
    {
        var backups = all.Where(job => job.Policy == policy.Name && job.Item is not null)
            .Where(job => PolicyNames.IsBackupKind(job.Kind) && !job.Name.EndsWith("-log", StringComparison.Ordinal))
            .ToList();
        if (backups.Count == 0)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "policy.no-jobs",
                $"Policy {policy.Name} has no backup jobs in the cluster.",
                policy.Things.IsEmpty ? FleetHint : $"See 'holdfast policy show {policy.Name}'."
            );

        var selected = backups.FindAll(job => item is null || DisplayNames.Matches(job.Item!, item));
        var known = backups.Select(job => $"'{DisplayNames.OfItem(job.Item!)}'").Distinct();
        return selected.Count > 0
            ? selected
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "policy.item-not-found",
                $"Policy {policy.Name} has no item '{item}'.",
                $"Its items are {string.Join(", ", known)}."
            );
    }

    // One job that refuses must not keep the other items from their backup.
    private async Task<PolicyRun> StartAsync(JobInfo job, Person by, CancellationToken stop)
    {
        try
        {
            var queued = await agent.CallAsync(JobApi.Run.At(job.Name), stop, by.Caller);
            return new(job.Name, job.DisplayName!, queued.Run, queued.Warning) { HasBegun = queued.HasBegun };
        }
        catch (HoldfastException refused) when (refused.Kind is ErrorKind.Conflict or ErrorKind.NotFound)
        {
            return new(job.Name, job.DisplayName!, null, refused.Message);
        }
    }
}
