using System.Runtime.CompilerServices;
using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Model.Retention;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Gives jobs their assignments as the agent does, and asks the product what a prune job forgets.</summary>
internal sealed class PrunePlans(World world, Mistake mistake)
{
    private readonly ConditionalWeakTable<ClusterView, Dictionary<string, IReadOnlyList<RetentionClaim>?>> _claims = [];

    private readonly ConditionalWeakTable<ClusterView, Dictionary<string, PresenceContext>> _presence = [];

    public PresenceContext PresenceIn(ClusterView view, string location)
    {
        var known = _presence.GetOrCreateValue(view);
        return known.TryGetValue(location, out var context)
            ? context
            : known[location] = PresenceScope.ContextOf(view, location, expected: null);
    }

    public WorkerAssignment Assign(ClusterView view, Job job) =>
        new()
        {
            Job = job.Name,
            Run = job.Options is PruneJob ? JobRun.IdOf(world.Now) : $"run{world.NextNumber()}",
            KeepsTrash = world.HasJustReturned && mistake != Mistake.TrashIgnoresClock,
            Due = world.Now,
            Attempt = 1,
            Epoch = "1.1",
            Node = world.Node,
            Cluster = World.ClusterId,
            HasBackupJob = true,
            Claims = ClaimsFor(view, job),
            Forks = view.Settings!.Forks,
            Properties = job.Resource.Properties,
        };

    /// <param name="asRelease">Whether to prune by host alone. Without claims, the product still does that.</param>
    public ForgetPlan Plan(ClusterView view, Job job, IReadOnlyList<Snapshot> snapshots, bool asRelease)
    {
        var assignment = Assign(view, job);
        if (asRelease || mistake == Mistake.PruneIgnoresOtherPolicies)
            assignment = assignment with { Claims = null };
        if (mistake == Mistake.WithinCountsGaps)
            assignment = assignment with
            {
                Claims = assignment.Claims?.Select(one => one with { Interval = null }).ToList(),
            };
        var options = (PruneJob)job.Options;
        if (asRelease || mistake == Mistake.NoDefaultUndo)
            options = options with { Delay = job.Resource.Text("delay") };
        return new VaultRetention(snapshots, assignment, world.Now, TimeZoneInfo.Utc).Plan(options);
    }

    /// <summary>Returns the IDs of what would be gone if a vault's prune jobs ran now, one after the other.</summary>
    /// <param name="withMisdirected">Whether the jobs that still have a former location of the vault run too.</param>
    /// <param name="removed">What an earlier round has removed.</param>
    public HashSet<string> Rehearse(
        ClusterView view,
        MemoryVault vault,
        bool asRelease = false,
        bool withMisdirected = false,
        IEnumerable<string>? removed = null
    )
    {
        HashSet<string> gone = [.. removed ?? []];
        HashSet<string> goneIfFirst = [];
        foreach (var job in view.Roles.Values.Select(role => new Job(role.Value)))
        {
            if (job is not { Options: PruneJob, IsEnabled: true } || !IsOfVault(job))
                continue;
            if (view.Ledgers.ContainsKey(job.Role.Name))
                continue;
            var left = vault.Files.Select(file => file.Snapshot).Where(snapshot => !gone.Contains(snapshot.Id));
            gone.UnionWith(Plan(view, job, [.. left], asRelease).Forget.Select(snapshot => snapshot.Id));

            // The release's jobs remove each other's base backups, so what stays depends on which of them runs first.
            if (asRelease)
                goneIfFirst.UnionWith(
                    Plan(view, job, vault.Files.ConvertAll(file => file.Snapshot), asRelease)
                        .Forget.Select(one => one.Id)
                );
        }

        return [.. gone, .. goneIfFirst];

        bool IsOfVault(Job job) =>
            withMisdirected ? world.Locations[job.Location].Name == vault.Name : job.Location == vault.Location;
    }

    /// <summary>Returns a vault as the helper for previews sees it.</summary>
    public VaultRetention Open(ClusterView view, MemoryVault vault) =>
        new(
            vault.Files.ConvertAll(file => file.Snapshot),
            RetentionScope.ContextOf(view, vault.Location, job: null, world.Now),
            world.Now,
            TimeZoneInfo.Utc
        );

    private IReadOnlyList<RetentionClaim>? ClaimsFor(ClusterView view, Job job)
    {
        var known = _claims.GetOrCreateValue(view);
        return known.TryGetValue(job.Name, out var claims)
            ? claims
            : known[job.Name] = RetentionScope.ClaimsFor(view, job.Role.Name, job.Resource);
    }
}
