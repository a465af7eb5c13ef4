using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Retention;

namespace Holdfast.Agent.Jobs;

/// <summary>Tells a worker or a helper what the cluster's jobs keep in a vault. Pure.</summary>
internal static class RetentionScope
{
    /// <summary>Returns the claims that can affect a prune job, a copy or a base backup; otherwise null.</summary>
    public static IReadOnlyList<RetentionClaim>? ClaimsFor(ClusterView view, RoleName name, ResourceSpec job) =>
        JobKinds.OptionsOf(name.Value, job) switch
        {
            PruneJob prune when job.Text("remove-after") is not null => PoliciesIn(view, prune.Vault.Location).Claims,
            PruneJob prune => Affecting(prune.Host, ClaimsIn(view, prune.Vault.Location)),
            CopyJob { Host: { } host } copy => Affecting(host, ClaimsIn(view, copy.Vault.Location)),
            DatabaseJob { Settings.Type: not "log" } backup => ClaimsIn(view, backup.Vault.Location)
                .FindAll(claim => claim.Host == backup.Name),
            _ => null,
        };

    /// <summary>Returns the time up to which the source of a copy job has every commit, if that is known.</summary>
    public static DateTimeOffset? LogSavedFor(ClusterView view, ResourceSpec job)
    {
        if (job.Text(CopyJob.LogJobKey) is not { } name || !EntityName.IsValid(name))
            return null;
        var source = new JobVault(job.Text("from-vault") ?? "", "");
        return (view.Ledgers.GetValueOrDefault(new RoleName(name)).Value?.Runs ?? []).Max(run =>
            DatabaseJob.SavedBy(run.State, run.Started, run.Figures, source)
        );
    }

    /// <summary>Returns what a prune job would be told now.</summary>
    /// <param name="job">Null to stand for the prune jobs of all policies.</param>
    /// <exception cref="HoldfastException">Code <c>job.not-found</c>.</exception>
    public static WorkerAssignment ContextOf(ClusterView view, string vault, string? job, DateTimeOffset now)
    {
        var roles = view.Roles.Values.Select(role => role.Value).ToList();
        var resource = roles.Where(role => role.Name.Value == job).Select(PolicyJobKeys.JobOf).FirstOrDefault();
        if (job is not null && resource?.Text("run") != PruneJob.Kind.Name)
            throw new HoldfastException(ErrorKind.NotFound, "job.not-found", $"There is no prune job {job}.");
        return new()
        {
            Job = job ?? "",
            Run = "",
            Due = now,
            Attempt = 1,
            Epoch = "",
            Node = "",
            Cluster = view.Settings?.Id,
            Predecessors = view.Settings?.Predecessors,
            Forks = view.Settings?.Forks,
            HasBackupJob = resource is null || PruneScope.HasBackupJob(resource, roles),
            Claims = ClaimsIn(view, vault),
            Properties = resource?.Properties ?? ImmutableSortedDictionary<string, PropertyValue>.Empty,
        };
    }

    /// <summary>Returns what the policies keep in a vault, for rules that a user gives.</summary>
    public static PolicyClaims PoliciesIn(ClusterView view, string vault)
    {
        // The user may know a policy's vault by another location, such as the directory of its server.
        var claims = ClaimsIn(view, vault);
        if (claims.TrueForAll(claim => claim.Policy is null))
            claims = ClaimsIn(view, _ => true);
        return new(claims, view.Settings?.Id, view.Settings?.Predecessors, view.Settings?.Forks);
    }

    // An adopted history has another host, so any claim may keep its points.
    private static List<RetentionClaim> Affecting(string? host, List<RetentionClaim> claims) =>
        host is null || claims.Exists(claim => claim.Host == host && claim.Adopted.Count > 0)
            ? claims
            : claims.FindAll(claim => claim.Host == host || claim.Adopted.Count > 0);

    public static List<RetentionClaim> ClaimsIn(ClusterView view, string vault)
    {
        var location = DataRecords.WithoutLogin(vault);
        var aliases = JobVaultRules.AliasesOf(view, location).Append(location).Select(Normalize).ToHashSet();
        return ClaimsIn(view, other => aliases.Contains(Normalize(other)));
    }

    private static List<RetentionClaim> ClaimsIn(ClusterView view, Predicate<string> isVault)
    {
        return RetentionClaims.Of(view.Roles.Values.Select(role => role.Value), isVault).ConvertAll(WithLedgers);

        RetentionClaim WithLedgers(RetentionClaim claim) =>
            claim.PruneJob is { } prune
                ? claim with
                {
                    IsPaused = claim.IsPaused || LedgerOf(prune)?.Hold is not null,
                    FailedTests = FailedTestsIn(LedgerOf(VerifierOf(prune))),
                }
                : claim;

        JobLedger? LedgerOf(string job) =>
            EntityName.IsValid(job) ? view.Ledgers.GetValueOrDefault(new RoleName(job)).Value : null;
    }

    private static string Normalize(string location) => DataRecords.WithoutLogin(location).TrimEnd('/');

    private static string VerifierOf(string prune) =>
        prune.EndsWith(PolicyJobKeys.PruneSuffix, StringComparison.Ordinal)
            ? prune[..^PolicyJobKeys.PruneSuffix.Length] + PolicyJobKeys.VerificationSuffix
            : "";

    // The ledger has the newest run first, so the last test of a snapshot decides.
    private static List<long> FailedTestsIn(JobLedger? ledger) =>
        [
            .. (ledger?.Runs ?? [])
                .Where(run => run.Figures.ContainsKey(ProofJob.SnapshotTimeFigure))
                .DistinctBy(run => run.Figures[ProofJob.SnapshotTimeFigure])
                .Where(run => run.State == JobState.Failed)
                .Select(run => run.Figures[ProofJob.SnapshotTimeFigure]),
        ];
}
