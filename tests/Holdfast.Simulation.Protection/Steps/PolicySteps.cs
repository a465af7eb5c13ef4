using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Steps;

/// <summary>What an administrator does to policies and their jobs.</summary>
internal static class PolicySteps
{
    private const int MaxPolicies = 4;

    // Few names, so that a new policy often gets that of a deleted one.
    private static readonly string[] Names =
    [
        "gold",
        "silver",
        "bronze",
        "iron",
        "lead",
        "tin",
        "zinc",
        "steel",
        "brass",
    ];

    public static StepKind Add { get; } = new("add-policy", 8, AddPolicy);

    public static IReadOnlyList<StepKind> All { get; } =
    [
        Add,
        new("change-retention", 8, OnPolicy(ChangeRetention)),
        new("change-vaults", 2, OnPolicy(ChangeVaults)),
        new("change-copy", 5, OnPolicy(ChangeCopy)),
        new("suspend-policy", 4, OnPolicy(Suspend)),
        new("rename-policy", 4, OnPolicy(Rename)),
        new("delete-policy", 4, OnPolicy(Delete)),
        new("move-item", 4, OnPolicy(MoveItem)),
        new("confirm-policy", 4, OnPolicy((site, _, policy) => Confirm(site, policy))),
        new("run-policy", 4, OnPolicy(Run)),
        new("edit-prune-job", 2, EditPruneJob),
        new("pause-prune-job", 2, PausePruneJob),
        new("run-prune-jobs", 5, (site, _) =>
            new("run all prune jobs", () => site.Runner.Run(job => job.Options is PruneJob))
        ),
    ];

    public static PlannedStep? Confirm(Site site, Intent policy) =>
        site.World.RunsRelease || !site.Record.Unconfirmed.Contains(policy.Id)
            ? null
            : new($"confirm policy {policy.Name}", () => site.Change(() =>
                {
                    site.Record.Confirm(policy);
                    return site.Service.Confirm(policy.Name);
                }));

    private static Func<Site, Random, PlannedStep?> OnPolicy(Func<Site, Random, Intent, PlannedStep?> plan) =>
        (site, random) => random.Pick(site.Record.Policies) is { } policy ? plan(site, random, policy) : null;

    private static PlannedStep Applying(Site site, params Intent[] policies) =>
        new($"apply {string.Join(" and ", policies.AsEnumerable())}", () => site.Apply(policies));

    private static PlannedStep? AddPolicy(Site site, Random random)
    {
        if (site.Record.Policies.Count >= MaxPolicies)
            return null;
        var sources = Enumerable
            .Range(0, random.Next(1, 3))
            .Select(_ => random.OneIn(3) ? site.World.Database : random.Pick(site.World.Sources)!);
        var policy = new Intent(
            FreeName(site, random),
            [.. sources.Distinct()],
            PickVaults(random),
            random.OneIn(2) ? Schedule.Daily : random.Pick(Schedule.All)!
        )
        {
            StatesRpo = !random.OneIn(5),
            UndoDays = random.Next(3) switch
            {
                0 => 0,
                1 => 3,
                _ => null,
            },
        };

        // A log job empties the spool, so a database can have only one.
        var canSaveLog =
            policy.Sources.Contains(site.World.Database) && !site.Record.Policies.Exists(one => one.SavesLog);
        policy = policy with { SavesLog = canSaveLog && !random.OneIn(3) };
        return Applying(site, policy with { Keep = PickKeep(site, random, policy) });
    }

    private static PlannedStep ChangeRetention(Site site, Random random, Intent policy) =>
        Applying(site, policy with { Keep = PickKeep(site, random, policy) });

    private static PlannedStep ChangeVaults(Site site, Random random, Intent policy) =>
        Applying(site, policy with { Vaults = PickVaults(random), Copy = null });

    private static PlannedStep? ChangeCopy(Site site, Random random, Intent policy)
    {
        if (site.World.RunsRelease || World.VaultNames.Except(policy.Vaults).FirstOrDefault() is not { } vault)
            return null;
        var keep = PickKeep(site, random, policy with { SavesLog = policy.SavesLog && !random.OneIn(3) });
        return Applying(site, policy with { Copy = policy.Copy is not null && random.OneIn(3) ? null : (vault, keep) });
    }

    private static PlannedStep Suspend(Site site, Random random, Intent policy)
    {
        policy = site.Record.Policies.Find(one => one.IsSuspended) ?? policy;
        return Applying(site, policy with { IsSuspended = !policy.IsSuspended });
    }

    private static PlannedStep? Rename(Site site, Random random, Intent policy)
    {
        var name = FreeName(site, random);
        return site.World.RunsRelease ? null : new($"rename policy {policy.Name} to {name}", () =>
            {
                site.Record.Rename(policy, name);
                site.Change(() => site.Service.Rename(policy.Name, name));
            });
    }

    private static PlannedStep Delete(Site site, Random random, Intent policy) =>
        new($"delete policy {policy.Name}", () =>
        {
            site.Record.Delete(policy);
            site.Change(() => site.Service.Delete(policy.Name));
        });

    private static PlannedStep? MoveItem(Site site, Random random, Intent former)
    {
        var source = random.Pick(former.Sources)!;
        if (
            former.Sources.Count == 1
            || random.Pick(site.Record.Policies.Where(one => !one.Sources.Contains(source))) is not { } next
        )
            return null;
        return Applying(
            site,
            former with
            {
                Sources = former.Sources.Remove(source),
                SavesLog = former.SavesLog && !source.IsDatabase,
            },
            next with
            {
                Sources = next.Sources.Add(source),
            }
        );
    }

    private static PlannedStep Run(Site site, Random random, Intent policy) =>
        new($"run policy {policy.Name}", () => site.Runner.Run(job => job.IsBackup && job.Policy == policy.Id));

    private static PlannedStep? EditPruneJob(Site site, Random random)
    {
        if (PickPruneJob(site, random) is not var (custody, job))
            return null;
        var keep = custody.Policy.KeepIn(custody.Vault) with { Last = 60 };
        var keys = job.Resource.Properties.SetItem(
            "keep",
            PropertyValue.Of(keep.Write().ToImmutableSortedDictionary())
        );
        return new($"edit job {job.Name} to keep {keep}", () =>
        {
            custody.EditedKeep = keep;
            site.Record.Unconfirmed.Add(custody.Policy.Id);

            // A base backup that now stays may be nearer to a window's start, and so free the log before it.
            site.Change(() => site.Cluster.Write([JobDigest.WithKeys(job.Role, keys)]), countsLogs: false);
        });
    }

    private static PlannedStep? PausePruneJob(Site site, Random random)
    {
        if (site.Cluster.Jobs.Any(site.Cluster.IsPaused))
            return Resume(site);
        if (PickPruneJob(site, random) is not var (custody, job))
            return null;
        return new($"pause job {job.Name}", () =>
        {
            custody.IsPaused = true;
            site.Cluster.Pause(job);
        });
    }

    public static PlannedStep Resume(Site site) => new("resume all jobs", () =>
        {
            site.Record.Custodies.ForEach(custody => custody.IsPaused = false);
            site.Cluster.ResumeAll();
        });

    private static (Custody, Product.Job)? PickPruneJob(Site site, Random random) =>
        random.Pick(site.Record.Custodies) is { } custody
        && site.JobChecks.JobsOf(custody, site.Cluster.Jobs).FindAll(job => job.Options is PruneJob) is [var job]
            ? (custody, job)
            : null;

    private static string FreeName(Site site, Random random) =>
        random.Pick(Names.Except(site.Record.Policies.SelectMany(policy => (string[])[policy.Id, policy.Name])))!;

    private static ImmutableList<string> PickVaults(Random random) =>
        random.OneIn(4) ? [.. World.VaultNames] : [World.VaultNames[random.OneIn(3) ? 1 : 0]];

    private static Keep PickKeep(Site site, Random random, Intent policy)
    {
        if (random.OneIn(8))
            return Keep.All;
        var counted = random.Next(4) switch
        {
            0 => new Keep(Last: random.Next(1, 8)),
            1 => new Keep(Daily: random.Next(1, 15), Weekly: random.Next(5)),
            2 => new Keep(Daily: random.Next(8), Monthly: random.Next(1, 13)),
            _ => Keep.All,
        };

        // The release refuses counted rules beside a log.
        if (policy.SavesLog && site.World.RunsRelease)
            counted = Keep.All;
        return policy.SavesLog || counted == Keep.All ? counted with { WithinDays = random.Next(2, 45) } : counted;
    }
}
