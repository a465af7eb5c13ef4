using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Coverage;

/// <summary>A vault that may hold restore points, and how to list it.</summary>
/// <param name="Access">One entry for each node that has to list it.</param>
/// <param name="Runs">The last run of each job that changes or checks it, as <c>JOB:RUN</c>.</param>
internal sealed record VaultSource(
    string Location,
    string? RegisteredName,
    IReadOnlyList<VaultRecord> Access,
    IReadOnlyList<string> Runs
)
{
    /// <summary>Gets every name under which its location is registered.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Gets whether a policy has a job on it, so that its restore points are expected to stay.</summary>
    public bool IsOfPolicy { get; init; }

    /// <summary>Gets the last run of each of its log jobs.</summary>
    public IReadOnlyList<string> LogRuns { get; init; } = [];

    /// <summary>The registered vaults, and the others that a job has written to. Pure.</summary>
    public static IReadOnlyList<VaultSource> Of(
        IReadOnlyList<VaultRecord> registered,
        IReadOnlyList<VaultJobFacts> jobs
    )
    {
        var all = jobs.ToLookup(job => job.Vault);
        var writers = jobs.Where(job => job.Info?.Last is not null && Changes(job)).ToLookup(job => job.Vault);
        var returners = jobs.Where(job => job.Info?.Last?.Figures.GetValueOrDefault(CopyJob.CopiedBackFigure) > 0)
            .ToLookup(job => VaultState.Normalize((job.Options as CopyJob)?.Source.Location ?? ""));
        var named = registered.ToLookup(vault => VaultState.Normalize(vault.Location));
        return
        [
            .. from same in named
            select new VaultSource(
                same.First().Location,
                same.First().Name,
                [.. same.DistinctBy(vault => NodeKey(same.Key, vault))],
                RunsIn(same.Key)
            )
            {
                Aliases = [.. same.Select(vault => vault.Name)],
                IsOfPolicy = all[same.Key].Any(job => job.Policy is not null),
                LogRuns = [.. all[same.Key].Where(job => job.IsWal).Select(job => job.Info?.Last?.Id ?? "")],
            },
            .. from same in writers
            where !named.Contains(same.Key) && same.Any(job => job.Options is not CheckJob)
            let access = same.Where(job => job.Options is not CheckJob)
                .Select(AccessOf)
                .DistinctBy(vault => NodeKey(same.Key, vault))
            select new VaultSource(access.First().Location, null, [.. access], RunsIn(same.Key)),
        ];

        List<string> RunsIn(string vault) =>
            [.. writers[vault].Concat(returners[vault]).Select(job => RunKey(job.Name, job.Info!.Last!.Id))];
    }

    // Log jobs run every few seconds, and count by their runs. One that fails may have found a gap.
    private static bool Changes(VaultJobFacts job) =>
        job.IsBackup
        || job.Options is CopyJob or PruneJob or RepairJob or CheckJob
        || job is { IsWal: true, Policy: not null, Info.Last.State: JobState.Failed };

    public static string RunKey(string job, string run) => $"{job}:{run}";

    private static string? NodeKey(string location, VaultRecord vault) =>
        VaultPlace.IsOnServer(location) ? null : vault.Node;

    // A job that follows a role finds its directory wherever the role is now.
    private static VaultRecord AccessOf(VaultJobFacts job)
    {
        var (vault, info) = (job.Options.Vault, job.Info!);
        var canMove = job.Role is not null || VaultPlace.IsOnServer(vault.Location);
        return new(
            vault.Location,
            vault.Location,
            vault.PasswordFile,
            canMove ? info.Owner ?? info.Last!.Node : info.Last!.Node ?? info.Owner
        );
    }
}
