using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Patterns;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>A database that is not replicated, as its backup jobs describe it.</summary>
/// <param name="Name">Its name in the vault.</param>
/// <param name="Bases">The jobs that take base backups, by name; at least one.</param>
internal sealed record RoleDatabase(
    string Name,
    string Role,
    IReadOnlyList<StandaloneJob> Bases,
    IReadOnlyList<StandaloneJob> Logs
)
{
    public string Directory => PathParts.Clean(Bases[0].Options.Directory);

    public EngineCapabilities Engine => EngineCapabilities.Find(Bases[0].Options.Engine) ?? EngineCapabilities.Default;

    public static async Task<List<StandaloneJob>> ListJobsAsync(IClusterClient cluster, CancellationToken stop)
    {
        List<StandaloneJob> jobs = [];
        foreach (
            var job in (await cluster.CallAsync(JobApi.List, stop)).Where(one => one.Kind == DatabaseJob.Kind.Name)
        )
        {
            var spec = ClusterRoles.Parse((await cluster.CallAsync(RoleApi.Get.At(job.Name), stop)).Declaration);
            if (StartRules.OptionsOf(spec) is DatabaseJob { Role: null } options)
                jobs.Add(new(job.Name, options, job.With, job.Status));
        }

        return jobs;
    }

    /// <summary>Finds a database by its name in the vault, or else by its role. Pure.</summary>
    /// <exception cref="HoldfastException"><c>database.ambiguous</c>, <c>database.not-in-role</c>.</exception>
    public static RoleDatabase? Find(IEnumerable<StandaloneJob> jobs, string name)
    {
        var all = jobs.OrderBy(job => job.Name, StringComparer.Ordinal).ToList();
        var matches = all.FindAll(job => !job.IsLog && (job.Options.Name == name || job.Role == name));
        if (matches.Exists(job => job.Options.Name == name && job.Role == name))
            matches.RemoveAll(job => job.Options.Name != name);
        if (
            matches.DistinctBy(job => (job.Options.Name, job.Role, PathParts.Clean(job.Options.Directory))).ToList()
            is [_, _, ..] several
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.ambiguous",
                $"'{name}' can mean several databases: {string.Join(", ", several.Select(Describe))}.",
                "Use a role or a database name that only one of them has."
            );
        if (matches is not [var first, ..])
            return null;
        if (first.Role is not { } role)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.not-in-role",
                $"Job {first.Name} of database {name} runs with no role, so its server cannot be stopped.",
                "If a role runs the server, set 'with: ROLE' in the policy. Otherwise use 'holdfast database restore'."
            );
        var logs = all.FindAll(job => job.IsLog && job.Options.Name == first.Options.Name);
        return new(first.Options.Name, role, matches, logs);

        static string Describe(StandaloneJob job) =>
            $"{job.Options.Name} in {job.Options.Directory}{(job.Role is null ? "" : $" of role {job.Role}")}";
    }

    public static HoldfastException NotFound(string name) =>
        new(
            ErrorKind.NotFound,
            "database.not-found",
            $"No job backs up a standalone database named {name}, or one in a role of that name.",
            $"See 'holdfast job list'. For a replicated role, use 'holdfast database rewind {name}'."
        );
}
