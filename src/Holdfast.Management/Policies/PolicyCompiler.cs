using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies.Kinds;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>
/// Turns a policy into the jobs that do it: pure. What it says about schedules, windows and the like is what applying the jobs by hand would say, because the same reader is asked, only with
/// the policy's field.
/// </summary>
public static class PolicyCompiler
{
    /// <summary>Compiles a policy.</summary>
    /// <param name="policy">The policy.</param>
    /// <param name="vaults">Every vault that can be named.</param>
    /// <param name="inventory">What there is to protect. What a machine that is down told before belongs to it.</param>
    /// <param name="canHeal">False until every node can run the check jobs of this release.</param>
    /// <param name="histories">What links items to their earlier jobs and snapshots; null for nothing.</param>
    public static CompiledPolicy Compile(
        Policy policy, IReadOnlyCollection<PolicyVault> vaults, PolicyInventory inventory, IDeclarationSchema schema,
        bool canHeal = true, ItemHistories? histories = null, ItemKindCatalog? kinds = null)
    {
        kinds ??= ItemKindCatalog.Default;
        var problems = PolicyValidator.Validate(policy, kinds).ToList();
        var warnings = new List<PolicyProblem>();
        var named = policy.AllVaults.Where(name => !string.IsNullOrWhiteSpace(name)).ToList();
        foreach (var stranger in named.Where(name => vaults.All(vault => vault.Name != name)))
            problems.Add(new(policy.Vaults.Contains(stranger) ? "vaults" : "copies", vaults.Count == 0
                ? $"include '{stranger}', but no vault is registered. See 'holdfast vault create --help'."
                : $"must be registered: {NearestName.Sentence("vault", stranger, vaults.Select(one => one.Name))}"));
        if (problems.Count > 0) return new(policy.Name, [.. problems], [], [], []) { Id = policy.Identity };
        // An access node that has left the cluster must not make the policy invalid.
        var own = (
            from name in named.Distinct()
            let vault = vaults.First(vault => vault.Name == name)
            let hasNode = inventory.Nodes.Any(node => node.RunsJobs && node.Name == vault.Node)
            select hasNode ? vault : vault with { Node = null }).ToList();
        var checks = new PolicyChecks(policy, own, canHeal);
        if (policy.Things.IsEmpty)
        {
            warnings.AddRange(PolicyAdvice.Of(policy, []).Concat(checks.Warnings()));
            warnings.AddRange(UnsupportedStages.Of(policy, [], inventory, kinds));
            return new(policy.Name, [], [.. warnings], [], []) { Id = policy.Identity };
        }

        var (things, untold) = ThingResolver.Resolve(policy, inventory, kinds, problems, warnings);
        things = RoleBackups.Group(things, inventory, warnings);
        CheckKeepOfDatabases(policy, things, problems);
        if (things.Any(thing => thing.Kind == ThingKind.Cluster) && Environment.IsPrivilegedProcess && policy.User != "root")
            problems.Add(new("user", "must be root to protect the cluster, because its manifest contains the cluster's keys."));
        if (policy.Vaults.Distinct().Count() > 1 && things.Any(thing => thing.Server?.Spool is not null))
            warnings.Add(new("vaults", $"has several entries, but WAL is stored only in the first, {policy.Vaults[0]}. The others get base backups."));
        // The cluster creates a vault as the agent's account, which alone can then write to it.
        foreach (var vault in vaults.Where(vault => policy.User is null && Environment.IsPrivilegedProcess && policy.Vaults.Contains(vault.Name) && vault.Location.StartsWith('/') && SealedPassword.IsReference(vault.PasswordFile)))
            warnings.Add(new("user", $"is not set, so the jobs run as nobody, who needs to own {vault.Location}. A vault that the cluster created belongs to root; set user: root."));
        if (policy is { Consistency: "crash", User: not "root" } && Environment.IsPrivilegedProcess
            && things.Any(thing => thing.Class.ReadsFiles))
            warnings.Add(new("things", "include files, and consistency: crash needs a volume snapshot of them, which only root can take. Set user: root."));
        warnings.AddRange(VaultOverlap.Warnings(things, vaults.Where(vault => named.Contains(vault.Name)), inventory));
        warnings.AddRange(PolicyAdvice.OfCopies(policy, own, things));
        var nodes = inventory.Nodes.Where(node => node.RunsJobs).Select(node => new NodeName(node.Name)).ToList();
        var jobs = new SortedDictionary<string, PolicyJob>(StringComparer.Ordinal);
        foreach (var vault in own)
        {
            var writer = new PolicyJobWriter(policy, vault, own[0], checks, histories ?? ItemHistories.Empty)
            {
                HasSeveralNodes = nodes.Count > 1,
            };
            foreach (var (purpose, thing, text) in writer.Write(things))
                Add(new Draft(policy, purpose, thing, vault.Name, text), schema, nodes, jobs, problems, warnings);
        }

        if (problems.Count == 0) warnings.AddRange(PolicyAdvice.Of(policy, jobs.Values).Concat(checks.Warnings()));
        warnings.AddRange(UnsupportedStages.Of(policy, things, inventory, kinds));
        var isDefault = policy.Verification.CheckWhen is null;
        var all = jobs.Values.Select(job => job with { IsDefaultCheck = isDefault && job.Purpose == "check" });
        return new(policy.Name, [.. problems.Distinct()], [.. warnings.Distinct()], things, [.. all])
        {
            Id = policy.Identity,
            Untold = untold,
            OtherVaults = [.. vaults.Select(vault => vault.Location).Except(own.Select(vault => vault.Location))],
        };
    }

    /// <summary>Compiles a valid policy with stand-ins for its vaults and for the inventory, to find the mistakes that need no cluster.</summary>
    public static CompiledPolicy CompileSample(Policy policy, IDeclarationSchema schema)
    {
        if (policy.Things.IsEmpty) return new(policy.Name, [], [], [], []);
        List<PolicyProblem> problems = [], warnings = [];
        ImmutableArray<ProtectedThing> things = [.. policy.Things.Select(
            one => ItemKindCatalog.Default.Of(one).StandIn(one)).DistinctBy(one => one.Key)];
        CheckKeepOfDatabases(policy, things, problems);
        var jobs = new SortedDictionary<string, PolicyJob>(StringComparer.Ordinal);
        var first = new PolicyVault(policy.Vaults[0], "/vault", "/password");
        var copies = (policy.Copies ?? []).Select(copy => new PolicyVault(copy.Vault, "/copy", "/password"));
        foreach (var vault in copies.Prepend(first))
        {
            var checks = new PolicyChecks(policy, [vault], canHeal: true);
            var writer = new PolicyJobWriter(policy, vault, first, checks, ItemHistories.Empty);
            foreach (var (purpose, thing, text) in writer.Write(things))
                Add(new Draft(policy, purpose, thing, vault.Name, text), schema, null, jobs, problems, warnings);
        }

        problems.AddRange(CheckValues(policy, jobs.Values, schema));
        return new(policy.Name, [.. problems.Distinct()], [.. warnings.Distinct()], things, [.. jobs.Values]);
    }

    /// <summary>Finds the values for which a node would refuse the jobs.</summary>
    internal static IEnumerable<PolicyProblem> CheckValues(
        Policy policy, IEnumerable<PolicyJob> jobs, IDeclarationSchema schema) =>
        from job in jobs
        from problem in schema.CheckJob(job.Role)
        select new PolicyProblem(JobFields.Of(policy, job.Vault, job.Purpose, problem.Path), problem.Message);

    private static void Add(Draft draft, IDeclarationSchema schema, IReadOnlyCollection<NodeName>? nodes, SortedDictionary<string, PolicyJob> jobs, List<PolicyProblem> problems, List<PolicyProblem> warnings)
    {
        var (name, text) = (draft.Text.Name, draft.Text.ToString());
        var read = schema.Read(text, name, nodes);
        // That no job can run on the node that has a thing is told already, of the thing.
        foreach (var problem in read.Problems.Where(problem =>
            draft.Thing?.Node is null || !problem.Path.EndsWith(".possible-owners", StringComparison.Ordinal)))
            problems.Add(new(draft.FieldOf(problem.Path), problem.Message));
        if (!read.Problems.IsEmpty) return;
        warnings.AddRange(read.Warnings.Select(one => new PolicyProblem(draft.FieldOf(one.Path), one.Message)));
        if (!jobs.TryAdd(name, new PolicyJob(name, draft.Purpose, draft.Thing?.Key, draft.Vault, text, read.Roles.Single())))
            problems.Add(new("things", $"the job for {draft.Thing?.Key ?? draft.Vault} would have the duplicate name {name}; rename the policy.")); // One in four thousand million.
    }

    /// <summary>
    /// Counted rules keep single base backups, so only <c>within</c> says how much of the log is wanted.
    /// </summary>
    private static void CheckKeepOfDatabases(Policy policy, ImmutableArray<ProtectedThing> things, List<PolicyProblem> problems)
    {
        var keep = policy.Retention.Keep;
        var hasWindow = PolicyJobWriter.KeepsLog(policy.Retention);
        if (hasWindow || things.FirstOrDefault(thing => thing.HasWal) is not { } database) return;
        var log = EngineCapabilities.LogNameOf(database.Server?.Engine);
        foreach (var rule in keep.Keys.Where(rule => rule != "within"))
        {
            problems.Add(new(
                $"retention.keep.{rule}",
                $"would leave gaps in the {log} archive of {database.Key}. Add 'within', such as 14d: the period in "
                    + "which any second can be restored."));
        }
    }

    private sealed record Draft(Policy Policy, string Purpose, ProtectedThing? Thing, string Vault, JobText Text)
    {
        public string FieldOf(string path) => JobFields.Of(Policy, Vault, Purpose, path);
    }
}
