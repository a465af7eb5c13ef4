using Holdfast.Cluster.Jobs;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;

namespace Holdfast.Management.Policies;

/// <summary>What somebody should know who applies a policy that can be applied.</summary>
internal static class PolicyAdvice
{
    public static IEnumerable<PolicyProblem> Of(Policy policy, IEnumerable<PolicyJob> jobs)
    {
        var backup = jobs.FirstOrDefault(job => job.Purpose == "backup" && jobs.All(other => other.Purpose != "log" || other.Thing != job.Thing));
        var job = backup is not null ? JobReading.Find(backup.Role)?.Job
            : policy.Fleet is not null ? FleetJobCompiler.ReadSchedule(FleetJobCompiler.KeysOf(policy.Schedule), out _) : null;
        if (policy.Rpo is { } rpo && job is not null)
        {
            if (job.Schedule is JobSchedule.OnDemand) yield return new("schedule.when", $"is on-demand, so no scheduled backup will meet the RPO of {Durations.Format(rpo)}.");
            else if (job.LongestPause() is { } pause && pause >= rpo)
                yield return new("rpoSeconds", $"is {Durations.Format(rpo)}, but backups are up to {Durations.Format(pause)} apart and take time to run, so the RPO will be missed. Back up more often.");
        }

        const string Experimental = "is experimental: it has never run against a real SQL Server. Test a restore.";
        foreach (var (index, _) in policy.Things.Index().Where(one => one.Item.SqlServer is not null))
            yield return new($"things[{index}].sql-server", Experimental);
        foreach (var (index, _) in (policy.Fleet ?? []).Index().Where(one => one.Item.SqlServer is not null))
            yield return new($"fleet[{index}].sql-server", Experimental);

        if (policy.Rpo is null)
            yield return new("rpoSeconds", "is not set, so coverage uses the RPO that the schedule implies.");
        if (policy is { Rto: not null, Verification.ProofWhen: null }) yield return new("verification.proofWhen", "is not set, so the RTO cannot be estimated from test restores.");
        if (policy.Retention.Keep.IsEmpty) yield return new("retention.keep", "is not set, so every snapshot is kept until the vault is full.");
    }

    /// <param name="vaults">The policy's vaults, with those of its copies.</param>
    public static IEnumerable<PolicyProblem> OfCopies(
        Policy policy, IReadOnlyList<PolicyVault> vaults, IEnumerable<ProtectedThing> items)
    {
        foreach (var (index, copy) in (policy.Copies ?? []).Index())
        {
            if (vaults.First(vault => vault.Name == copy.Vault).Location == vaults[0].Location)
                yield return new($"copies[{index}].vault", $"has the location of {vaults[0].Name}, so it is no copy.");
            if (items.Any(item => item.HasWal) && !PolicyJobWriter.KeepsLog(policy.RetentionIn(copy.Vault)))
                yield return new(
                    $"copies[{index}].retention.keep",
                    $"has no 'within', so vault {copy.Vault} gets the base backups of databases without their log.");
        }
    }
}
