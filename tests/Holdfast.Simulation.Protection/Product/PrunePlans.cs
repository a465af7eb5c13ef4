using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Gives jobs their assignments as the agent does, and asks the product what a prune job forgets.</summary>
internal sealed class PrunePlans(World world, Mistake mistake)
{
    public WorkerAssignment Assign(ClusterView view, Job job) =>
        new()
        {
            Job = job.Name,
            Run = $"run{world.NextNumber()}",
            Due = world.Now,
            Attempt = 1,
            Epoch = "1.1",
            Node = world.Node,
            Cluster = World.ClusterId,
            HasBackupJob = true,
            Claims = RetentionScope.ClaimsFor(view, job.Role.Name, job.Resource),
            Properties = job.Resource.Properties,
        };

    /// <param name="asRelease">Whether to prune by host alone. Without claims, the product still does that.</param>
    public ForgetPlan Plan(ClusterView view, Job job, IReadOnlyList<Snapshot> snapshots, bool asRelease)
    {
        var assignment = Assign(view, job);
        if (asRelease || mistake == Mistake.PruneIgnoresOtherPolicies)
            assignment = assignment with { Claims = null };
        return new VaultRetention(snapshots, assignment, world.Now, TimeZoneInfo.Utc).Plan((PruneJob)job.Options);
    }

    /// <summary>Returns the IDs of what would be gone if a vault's prune jobs ran now, one after the other.</summary>
    public HashSet<string> Rehearse(ClusterView view, MemoryVault vault, bool asRelease = false, string? formerLocation = null)
    {
        HashSet<string> gone = [];
        foreach (var job in view.Roles.Values.Select(role => new Job(role.Value)))
        {
            if (job is not { Options: PruneJob, IsEnabled: true } || (job.Location != vault.Location && job.Location != formerLocation))
                continue;
            if (view.Ledgers.ContainsKey(job.Role.Name))
                continue;
            var left = vault.Files.Select(file => file.Snapshot).Where(snapshot => !gone.Contains(snapshot.Id));
            gone.UnionWith(Plan(view, job, [.. left], asRelease).Forget.Select(snapshot => snapshot.Id));
        }

        return gone;
    }

    /// <summary>Returns a vault as the helper for previews sees it.</summary>
    public VaultRetention Open(ClusterView view, MemoryVault vault) =>
        new(
            vault.Files.ConvertAll(file => file.Snapshot),
            RetentionScope.ContextOf(view, vault.Location, job: null, world.Now),
            world.Now,
            TimeZoneInfo.Utc
        );
}
