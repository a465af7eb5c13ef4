using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>
/// How a policy's jobs differ from it, and which of those changes need nobody's consent (ADR 162). Pure.
/// </summary>
/// <param name="Missing">The jobs to create.</param>
/// <param name="Updates">The jobs to write again, as they will be.</param>
/// <param name="HeldUpdates">The updates that wait for confirmation.</param>
/// <param name="Obsolete">The jobs whose deletion waits for confirmation.</param>
/// <param name="Misdirected">
/// The backup jobs among the held updates that write to another place than the policy's vault.
/// </param>
internal sealed record JobReconciliation(
    ImmutableArray<PolicyJob> Missing,
    ImmutableArray<RoleSpec> Updates,
    ImmutableArray<RoleSpec> HeldUpdates,
    ImmutableArray<string> Obsolete,
    ImmutableArray<string> Misdirected
)
{
    public IReadOnlyList<string> Unconfirmed =>
        [.. HeldUpdates.Select(role => role.Name.Value).Concat(Obsolete).Order(StringComparer.Ordinal)];

    /// <param name="canUpdate">Whether the cluster has <see cref="PolicyJobKeys.SinceFormat"/>.</param>
    public static JobReconciliation Of(CompiledPolicy compiled, IReadOnlyCollection<RoleSpec> existing, bool canUpdate)
    {
        var preview = PolicyPlan.Preview(compiled, existing);
        if (!preview.Problems.IsEmpty)
            return new([], [], [], [], []);

        var byName = existing.ToDictionary(role => role.Name.Value);
        var actions = preview.Jobs.ToDictionary(change => change.Name, change => change.Action);
        var known = compiled.Jobs.Where(job => !PolicyPlan.IsUntold(compiled, job.Thing)).ToList();
        List<RoleSpec> updates = [];
        List<(PolicyJob Job, RoleSpec Present)> held = [];
        foreach (var job in known)
        {
            // A check may need to run where an item is, so it waits until all of them are known.
            if (!byName.TryGetValue(job.Name, out var present) || present.Deleting || IsUndecided(job))
                continue;
            var isSame = JobDigest.Of(present) == JobDigest.Of(job.Role);
            var isIntact = JobDigest.IsIntact(present);
            var needsConsent = LosesAMount(compiled, job, present) || AdoptsMore(job, present);
            if (!isSame && !(canUpdate && isIntact && !needsConsent))
                held.Add((job, present));
            else if (canUpdate && !(isSame && isIntact))
                updates.Add(Update(present, job.Role, withDigest: true));
        }

        return new(
            compiled.Things.IsEmpty ? [] : [.. known.Where(job => actions.GetValueOrDefault(job.Name) == "create")],
            [.. updates],
            [.. held.Select(one => Update(one.Present, one.Job.Role, canUpdate))],
            [.. actions.Where(action => action.Value == "retire").Select(action => action.Key)],
            [.. held.Where(one => IsMisdirected(one.Job, one.Present)).Select(one => one.Job.Name)]
        );

        bool IsUndecided(PolicyJob job) => job.Thing is null && compiled.Things.IsEmpty;
    }

    /// <summary>
    /// Lets the jobs of a role's disks keep their names, and so their history, when the set of disks changes.
    /// </summary>
    /// <param name="onlyIntact">
    /// Whether to pass over edited jobs, whose update would wait while a disk has no backup.
    /// </param>
    public static ItemHistories ContinueRoles(
        ItemHistories histories,
        CompiledPolicy compiled,
        IReadOnlyCollection<RoleSpec> existing,
        bool onlyIntact
    )
    {
        var changes = PolicyPlan.Preview(compiled, existing).Jobs.ToLookup(job => job.Thing);
        var edited = existing
            .Where(role => onlyIntact && PolicyPlan.PolicyIdOf(role) == compiled.Id && !JobDigest.IsIntact(role))
            .Select(PolicyPlan.ThingOf);
        var pairs = (
            from former in ItemsWith("retire")
            from next in ItemsWith("create")
            where RoleBackups.DisksOf(former).Intersect(RoleBackups.DisksOf(next)).Any()
            select (Former: former, Next: next)
        ).ToList();
        var clear = pairs.Where(pair =>
            pairs.Count(other => other.Former == pair.Former || other.Next == pair.Next) == 1
            && !edited.Contains(pair.Former)
        );
        return histories.Rekey(compiled.Id, [.. clear.Select(pair => (RoleBackups.StemOf(pair.Former), pair.Next))]);

        IEnumerable<string> ItemsWith(string action) =>
            from item in changes
            where RoleBackups.DisksOf(item.Key).Length > 0 && item.All(job => job.Action == action)
            select item.Key;
    }

    /// <summary>Returns the jobs of a renamed policy, as they will be.</summary>
    public static IEnumerable<RoleSpec> Rename(Policy renamed, IEnumerable<RoleSpec> existing) =>
        from role in existing
        where !role.Deleting && PolicyPlan.PolicyIdOf(role) == renamed.Identity
        let named = WithKey(role, PolicyJobKeys.Policy, PropertyValue.Of(renamed.Name))
        select WithKey(named, PolicyJobKeys.PolicyId, renamed.Id is { } id ? PropertyValue.Of(id) : null);

    /// <summary>Returns the backup jobs whose adoptions have changed, as they will be.</summary>
    public static IEnumerable<RoleSpec> Adopt(CompiledPolicy compiled, IEnumerable<RoleSpec> existing) =>
        from job in compiled.Jobs
        join role in existing on job.Name equals role.Name.Value
        let adopted = JobDigest.KeysOf(job.Role).GetValueOrDefault(PolicyJobKeys.Adopted)
        where !role.Deleting && !Equals(adopted, JobDigest.KeysOf(role).GetValueOrDefault(PolicyJobKeys.Adopted))
        select WithKey(role, PolicyJobKeys.Adopted, adopted);

    /// <summary>
    /// Tells the jobs that have not followed their vault where it is, so that other policies respect their rules there.
    /// </summary>
    /// <returns>The jobs that change, as they will be.</returns>
    public static IEnumerable<RoleSpec> MarkMisdirected(
        string policyId,
        IReadOnlyCollection<PolicyVault> vaults,
        ItemHistories histories,
        IEnumerable<RoleSpec> existing
    ) =>
        from role in existing
        where !role.Deleting && PolicyPlan.PolicyIdOf(role) == policyId && PolicyPlan.ThingOf(role) is not null
        let stem = histories.StemOf(policyId, new(PolicyPlan.ThingOf(role)!, ""))
        let location = vaults.FirstOrDefault(vault => PolicyNames.IsOf(role.Name.Value, stem.Key, vault.Name))?.Location
        let mark = location is null || location == PolicyJobKeys.VaultOf(role) ? null : PropertyValue.Of(location)
        where !Equals(mark, JobDigest.KeysOf(role).GetValueOrDefault(PolicyJobKeys.RegisteredVault))
        select WithKey(role, PolicyJobKeys.RegisteredVault, mark);

    /// <summary>Changes one key of a job, and keeps any edits. An intact job stays intact.</summary>
    private static RoleSpec WithKey(RoleSpec present, string key, PropertyValue? value)
    {
        var keys = JobDigest.KeysOf(present);
        var changed = JobDigest.WithKeys(present, value is null ? keys.Remove(key) : keys.SetItem(key, value));
        return JobDigest.IsIntact(present) ? JobDigest.Add(changed) : changed;
    }

    private static RoleSpec Update(RoleSpec present, RoleSpec wanted, bool withDigest)
    {
        var role = JobDigest.WithKeys(present, JobDigest.KeysOf(wanted)) with
        {
            PossibleOwners = wanted.PossibleOwners,
            PreferredOwners = wanted.PreferredOwners,
            Affinity = wanted.Affinity,
        };
        return withDigest ? JobDigest.Add(role) : role;
    }

    // A volume that is not mounted must make the backup fail, and not drop out of it.
    private static bool LosesAMount(CompiledPolicy compiled, PolicyJob job, RoleSpec present) =>
        compiled.Things.Any(item => item.Key == job.Thing && item.Class.FollowsMounts)
        && PolicyJobKeys.JobOf(present)!.List("paths").Except(job.Role.Resources[0].List("paths")).Any();

    // The copy's vault may have that history already, and its retention would begin to expire it.
    private static bool AdoptsMore(PolicyJob job, RoleSpec present) =>
        job.Purpose == "copy"
        && JobDigest.KeysOf(job.Role).GetValueOrDefault(PolicyJobKeys.Adopted) is { } adopted
        && !adopted.Equals(JobDigest.KeysOf(present).GetValueOrDefault(PolicyJobKeys.Adopted));

    private static bool IsMisdirected(PolicyJob job, RoleSpec present) =>
        job.Purpose is "backup" or "log" or "copy" && PolicyJobKeys.VaultOf(present) != PolicyJobKeys.VaultOf(job.Role);
}
