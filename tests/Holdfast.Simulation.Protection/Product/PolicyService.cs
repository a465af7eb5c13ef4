using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Histories;
using Holdfast.Management.Policies;
using Holdfast.Management.Vaults;
using Holdfast.Model.Items;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>
/// Stands for <c>PolicyDesk</c> and <c>PolicyJobService</c>: it calls the same planners in the same order, without I/O.
/// A change returns its preview for each vault that it affects.
/// </summary>
internal sealed class PolicyService(Site site)
{
    private readonly World _world = site.World;
    private readonly ClusterState _cluster = site.Cluster;
    private readonly PolicyBook _book = new(site.Cluster.Schema);
    private ItemHistories _histories = ItemHistories.Empty;

    public ImmutableArray<Policy> Policies { get; private set; } = [];

    /// <summary>Gets how each policy's jobs differed from it after the last reconciliation.</summary>
    public Dictionary<string, JobReconciliation> Differences { get; } = [];

    public IReadOnlyList<VaultRecord> Vaults =>
        [
            .. from vault in _world.Registered.Values
            select new VaultRecord(
                vault.Name,
                vault.Location,
                vault.PasswordFile,
                vault.Location.StartsWith('/') ? _world.Node : null
            ),
        ];

    private bool CanFollow => !_world.RunsRelease;

    public CompiledPolicy Compile(Policy policy) => Edition().Compiled[policy];

    public Policy Require(string name) => Policies.Single(policy => policy.Name == name);

    public List<RetentionReport> Apply(IEnumerable<Intent> declared)
    {
        var (edition, roles) = (Edition(), _cluster.Roles);
        var planner = new PolicyPlanner(
            Policies,
            edition.Vaults,
            edition.Inventory,
            _cluster.Schema,
            canHeal: true,
            CanFollow
        );
        var batch = planner.Plan([.. declared.Select(one => PolicyFiles.Write(one, _world.Node))], _histories, roles);
        batch.ThrowIfInvalid(named: true);
        var preview = Preview([.. batch.Policies.Select(policy => policy.Identity)], ClaimChanges.After(batch, roles));
        Store(batch.Policies);
        _histories = batch.Histories;
        _cluster.Apply(batch.Declaration);
        _cluster.Delete(batch.Retiring);
        return preview;
    }

    public List<RetentionReport> Delete(string name)
    {
        var policy = Require(name);
        var jobs = PolicyPlan.Deletion(policy.Identity, _cluster.Roles).Jobs.Select(job => job.Name).ToList();
        var preview = Preview([policy.Identity], ClaimChanges.After(_cluster.Roles, [], jobs));
        _cluster.Delete(jobs);
        _histories = _histories.Without(policy.Identity);
        Policies = Policies.Remove(policy);
        return preview;
    }

    public void Rename(string name, string newName)
    {
        var renamed = PolicyIdentities.Rename(Require(name), newName);
        if (site.Mistake == Mistake.RenameStartsNewHistory)
        {
            Delete(name);
            renamed = renamed with { Id = null };
        }

        Store([renamed]);
        _cluster.Write(JobReconciliation.Rename(renamed, _cluster.Roles));
    }

    public List<RetentionReport> Confirm(string name)
    {
        var changes = Compare(Require(name));
        var after = ClaimChanges.After(_cluster.Roles, changes.HeldUpdates, changes.Obsolete);
        var preview = Preview([Require(name).Identity], after);
        _cluster.Write(changes.HeldUpdates);
        _cluster.Delete(changes.Obsolete);
        return preview;
    }

    public List<RetentionReport> Adopt(string name, ProtectedThing item, UnmanagedHistory history)
    {
        var id = Require(name).Identity;
        _histories = _histories.Adopt(id, item.Key, new(history.Vault, history.Id, history.Newest));
        var written = JobReconciliation.Adopt(Compile(Require(name)), _cluster.Roles).ToList();
        var preview = Preview([id], ClaimChanges.After(_cluster.Roles, written, []));
        _cluster.Write(written);
        return preview;
    }

    public List<UnmanagedHistory> ListUnmanaged(MemoryVault vault)
    {
        var report = RetentionReports.OfChange(site.Prunes.Open(_cluster.View, vault), new());
        return [.. report.Unmanaged.Select(history => history with { Vault = vault.Name })];
    }

    /// <summary>Does one round of <c>PolicyKeeper</c>.</summary>
    public void Reconcile()
    {
        foreach (var policy in Policies)
        {
            if (CanFollow)
                _histories = JobReconciliation.ContinueRoles(
                    _histories,
                    Compile(policy),
                    _cluster.Roles,
                    onlyIntact: true
                );
            var plan = Compare(policy);
            var created = plan.Missing.Select(job => CanFollow ? job.DeclareWithDigest() : job.Declaration);
            _cluster.Apply(string.Join("\n---\n", created));
            _cluster.Write(plan.Updates);
            if (CanFollow)
                _cluster.Write(
                    JobReconciliation.MarkMisdirected(policy.Identity, Edition().Vaults, _histories, _cluster.Roles)
                );
            Differences[policy.Name] = plan.Missing.IsEmpty && plan.Updates.IsEmpty ? plan : Compare(policy);
        }
    }

    private JobReconciliation Compare(Policy policy)
    {
        var plan = JobReconciliation.Of(Compile(policy), _cluster.Roles, CanFollow);
        return site.Mistake == Mistake.JobsStayAtOldVault
            ? plan with
            {
                Updates = plan.Updates.RemoveAll(Moves),
            }
            : plan;

        bool Moves(RoleSpec role) => new Job(role).Location != new Job(_cluster.View.Roles[role.Name].Value).Location;
    }

    private List<RetentionReport> Preview(IReadOnlyList<string> policies, IEnumerable<RoleSpec> after) =>
        [
            .. from vault in _world.Registered.Values
            where CanFollow
            let changes = new ClaimChanges(policies, vault.Location, _cluster.Roles, after)
            where changes.HasEffect
            select RetentionReports.OfChange(site.Prunes.Open(_cluster.View, vault), changes.Query) with
            {
                Vault = vault.Name,
            },
        ];

    private void Store(ImmutableArray<Policy> changed) =>
        Policies = [
            .. Policies.ExceptBy(changed.Select(policy => policy.Identity), policy => policy.Identity),
            .. changed,
        ];

    private PolicyBook.Edition Edition() =>
        _book.Of(Policies, [.. Vaults.Select(vault => vault.ForPolicies)], PolicyFiles.InventoryOf(_world), _histories);
}
