using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>What applying a compiled policy changes: pure.</summary>
public static class PolicyPlan
{
    /// <summary>The policy that made a job; null for a role that none made.</summary>
    public static string? PolicyOf(RoleSpec role) => JobOf(role)?.Text("policy");

    /// <summary>The first name of that policy, by which it owns the job.</summary>
    public static string? PolicyIdOf(RoleSpec role) =>
        JobOf(role) is { } job ? PolicyJobKeys.PolicyIdOf(job.Properties) : null;

    /// <summary>The key of the thing that a job of a policy is about; null when it is about none.</summary>
    public static string? ThingOf(RoleSpec role) => JobOf(role)?.Text("thing");

    /// <summary>Compares with the jobs that there are.</summary>
    /// <param name="compiled">What shall be.</param>
    /// <param name="existing">Every role of the cluster; those that the policy made are found among them.</param>
    /// <returns>The preview. A job that retires is deleted; its snapshots stay, and nothing prunes them any more.</returns>
    public static PolicyPreview Preview(CompiledPolicy compiled, IReadOnlyCollection<RoleSpec> existing)
    {
        var byName = existing.ToDictionary(role => role.Name.Value);
        var problems = compiled.Problems.ToList();
        var warnings = compiled.Warnings.ToList();
        var jobs = new List<PolicyJobChange>();
        var diff = new List<string>();
        foreach (var job in compiled.Jobs)
        {
            var present = byName.GetValueOrDefault(job.Name) is { } stored ? JobDigest.Remove(stored) : null;
            if (present is null && existing.FirstOrDefault(role => PolicyChecks.IsDoneBy(job, role)) is { } shared)
            {
                warnings.Add(new("", $"Job {shared.Name} of another policy already checks vault {job.Vault}."));
                continue;
            }

            if (present is not null && PolicyIdOf(present) != compiled.Id)
                problems.Add(new("name", $"would create job {job.Name}, but an unrelated role has that name; rename one of them."));
            var changes = SpecDiff.Between(present, Over(present, job.Role));
            // Of a new job every line would be new, most of them what every job has; its declaration is in the preview.
            diff.AddRange(present is null ? [$"+ roles.{job.Name}"] : changes.Select(change => RoleMask.Of(change).ToString()));
            jobs.Add(new(job.Name, present is null ? "create" : changes.Count == 0 ? "unchanged" : "update", job.Purpose, job.Thing, job.Vault, job.Declaration));
        }

        // What a mistake keeps from being compiled is not gone: nothing retires because of one, nor because of a machine that is away and told nobody what it has.
        if (compiled.Problems.IsEmpty)
        {
            foreach (var gone in Left(compiled.Id, [.. compiled.Jobs.Select(job => job.Name)], existing))
            {
                var thing = ThingOf(gone);
                // A vault that the policy let go is no question to the machine: only one that nobody knows any more may have moved.
                var stays = IsUntold(compiled, thing) && !(JobOf(gone)?.Text("vault") is { } vault && compiled.OtherVaults.Contains(vault));
                if (!stays) diff.Add($"- roles.{gone.Name}");
                jobs.Add(new(gone.Name.Value, stays ? "unchanged" : "retire", null, thing, null, null));
            }
        }

        if (jobs.Any(job => job.Action == "retire"))
            warnings.Add(new("", "Snapshots of the removed jobs stay in their vaults, and this policy's retention no "
                + "longer applies to them."));
        return new([.. problems], [.. warnings], string.Join('\n', diff), [.. jobs.OrderBy(job => job.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Previews policies that are applied together. A later one shares the checks of an earlier one.</summary>
    public static IEnumerable<PolicyPreview> PreviewAll(
        IEnumerable<CompiledPolicy> policies, IEnumerable<RoleSpec> existing)
    {
        var roles = existing.ToList();
        foreach (var compiled in policies)
        {
            var preview = Preview(compiled, roles);
            roles.AddRange(
                from job in compiled.Jobs
                join change in preview.Jobs on job.Name equals change.Name
                where job.IsDefaultCheck && change.Action == "create"
                select job.Role);
            yield return preview;
        }
    }

    /// <summary>What deleting the policy with an ID changes: all of its jobs retire.</summary>
    public static PolicyPreview Deletion(string policy, IReadOnlyCollection<RoleSpec> existing) => Preview(new CompiledPolicy(policy, [], [], [], []), existing);

    /// <summary>
    /// The policy's log jobs that compete with the one it wants for a database. The first release made one per vault; each empties the spool, so every vault gets WAL with gaps.
    /// </summary>
    public static ImmutableArray<string> SurplusLogJobs(CompiledPolicy compiled, IReadOnlyCollection<RoleSpec> existing)
    {
        // Only beside a job that exists: the spool must never be left without one.
        var served = compiled.Jobs.Where(job => job.Purpose == "log" && existing.Any(role => role.Name.Value == job.Name && !role.Deleting)).Select(job => job.Thing).ToHashSet();
        return compiled.Problems.IsEmpty
            ? [.. Left(compiled.Id, [.. compiled.Jobs.Select(job => job.Name)], existing)
                .Where(role => JobOf(role)?.Text("type") == "log" && served.Contains(ThingOf(role)))
                .Select(role => role.Name.Value)]
            : [];
    }

    internal static bool IsUntold(CompiledPolicy compiled, string? thing) =>
        thing is not null && compiled.Untold.Any(untold => untold.Covers(thing));

    private static IEnumerable<RoleSpec> Left(string policy, HashSet<string> wanted, IReadOnlyCollection<RoleSpec> existing) =>
        existing.Where(role => PolicyIdOf(role) == policy && !wanted.Contains(role.Name.Value) && !role.Deleting);

    /// <summary>The role as it would be stored: maintenance and what else is no part of a declaration stays.</summary>
    private static RoleSpec Over(RoleSpec? present, RoleSpec declared) =>
        new DeclarationResult([declared], [], new HashSet<string> { $"roles.{declared.Name}.desired" }).Over(present, declared);

    private static ResourceSpec? JobOf(RoleSpec role) => PolicyJobKeys.JobOf(role);
}
