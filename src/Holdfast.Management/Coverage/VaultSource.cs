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

    /// <summary>The registered vaults, and the others that a job has written to. Pure.</summary>
    public static IReadOnlyList<VaultSource> Of(
        IReadOnlyList<VaultRecord> registered,
        IReadOnlyList<VaultJobFacts> jobs
    )
    {
        // WAL jobs run every few seconds, and count by their runs.
        var writers = jobs.Where(job =>
                job.Info?.Last is not null
                && (job.IsBackup || job.Options is CopyJob or PruneJob or RepairJob or CheckJob)
            )
            .ToLookup(job => job.Vault);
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
            },
            .. from same in writers
            where !named.Contains(same.Key) && same.Any(job => job.Options is not CheckJob)
            let access = same.Where(job => job.Options is not CheckJob)
                .Select(AccessOf)
                .DistinctBy(vault => NodeKey(same.Key, vault))
            select new VaultSource(access.First().Location, null, [.. access], RunsIn(same.Key)),
        ];

        List<string> RunsIn(string vault) => [.. writers[vault].Select(job => RunKey(job.Name, job.Info!.Last!.Id))];
    }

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
