using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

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
    public static CompiledPolicy Compile(
        Policy policy, IReadOnlyCollection<PolicyVault> vaults, PolicyInventory inventory, IDeclarationSchema schema,
        bool canHeal = true)
    {
        var problems = PolicyValidator.Validate(policy).ToList();
        var warnings = new List<PolicyProblem>();
        foreach (var stranger in policy.Vaults.Where(name => !string.IsNullOrWhiteSpace(name) && vaults.All(vault => vault.Name != name)))
            problems.Add(new("vaults", vaults.Count == 0
                ? $"include '{stranger}', but no vault is registered. See 'holdfast vault create --help'."
                : $"must be registered: {NearestName.Sentence("vault", stranger, vaults.Select(one => one.Name))}"));
        if (problems.Count > 0) return new(policy.Name, [.. problems], [], [], []);
        // An access node that has left the cluster must not make the policy invalid.
        var own = (
            from name in policy.Vaults.Distinct()
            let vault = vaults.First(vault => vault.Name == name)
            let hasNode = inventory.Nodes.Any(node => node.RunsJobs && node.Name == vault.Node)
            select hasNode ? vault : vault with { Node = null }).ToList();
        var checks = new PolicyChecks(policy, own, canHeal);
        if (policy.Things.IsEmpty)
            return new(policy.Name, [], [.. PolicyAdvice.Of(policy, []), .. checks.Warnings()], [], []);

        var (things, untold) = ThingResolver.Resolve(policy, inventory, problems, warnings);
        things = RoleBackups.Group(things, inventory, warnings);
        CheckKeepOfDatabases(policy, things, problems);
        if (things.Any(thing => thing.Kind == ThingKind.Cluster) && Environment.IsPrivilegedProcess && policy.User != "root")
            problems.Add(new("user", "must be root to protect the cluster, because its manifest contains the cluster's keys."));
        if (policy.Vaults.Distinct().Count() > 1 && things.Any(thing => thing.Server?.Spool is not null))
            warnings.Add(new("vaults", $"has several entries, but WAL is stored only in the first, {policy.Vaults[0]}. The others get base backups."));
        // The cluster creates a vault as the agent's account, which alone can then write to it.
        foreach (var vault in vaults.Where(vault => policy.User is null && Environment.IsPrivilegedProcess && policy.Vaults.Contains(vault.Name) && vault.Location.StartsWith('/') && SealedPassword.IsReference(vault.PasswordFile)))
            warnings.Add(new("user", $"is not set, so the jobs run as nobody, who needs to own {vault.Location}. A vault that the cluster created belongs to root; set user: root."));
        if (policy is { Consistency: "crash", User: not "root" } && Environment.IsPrivilegedProcess && things.Any(thing => thing.Kind is not (ThingKind.Database or ThingKind.Image or ThingKind.Cluster)))
            warnings.Add(new("things", "include files, and consistency: crash needs a volume snapshot of them, which only root can take. Set user: root."));
        warnings.AddRange(VaultOverlap.Warnings(things, vaults.Where(vault => policy.Vaults.Contains(vault.Name)), inventory));
        var nodes = inventory.Nodes.Where(node => node.RunsJobs).Select(node => new NodeName(node.Name)).ToList();
        var jobs = new SortedDictionary<string, PolicyJob>(StringComparer.Ordinal);
        foreach (var vault in own)
        {
            foreach (var (purpose, thing, text) in JobsOf(policy, things, vault, checks))
                Add(new Draft(purpose, thing, vault.Name, text), schema, nodes, jobs, problems, warnings);
        }

        if (problems.Count == 0) warnings.AddRange(PolicyAdvice.Of(policy, jobs.Values).Concat(checks.Warnings()));
        var isDefault = policy.Verification.CheckWhen is null;
        var all = jobs.Values.Select(job => job with { IsDefaultCheck = isDefault && job.Purpose == "check" });
        return new(policy.Name, [.. problems.Distinct()], [.. warnings.Distinct()], things, [.. all])
        {
            Untold = untold, OtherVaults = [.. vaults.Where(vault => !policy.Vaults.Contains(vault.Name)).Select(vault => vault.Location).Except(vaults.Where(vault => policy.Vaults.Contains(vault.Name)).Select(vault => vault.Location))],
        };
    }

    /// <summary>Compiles a valid policy with stand-ins for its vaults and for the inventory, to find the mistakes that need no cluster.</summary>
    public static CompiledPolicy CompileSample(Policy policy, IDeclarationSchema schema)
    {
        if (policy.Things.IsEmpty) return new(policy.Name, [], [], [], []);
        List<PolicyProblem> problems = [], warnings = [];
        ImmutableArray<ProtectedThing> things = [.. policy.Things.Select(StandIn).DistinctBy(thing => thing.Key)];
        CheckKeepOfDatabases(policy, things, problems);
        var jobs = new SortedDictionary<string, PolicyJob>(StringComparer.Ordinal);
        var vault = new PolicyVault(policy.Vaults[0], "/vault", "/password");
        foreach (var (purpose, thing, text) in JobsOf(policy, things, vault, new(policy, [vault], canHeal: true)))
            Add(new Draft(purpose, thing, vault.Name, text), schema, null, jobs, problems, warnings);
        problems.AddRange(jobs.Values.SelectMany(job => schema.CheckJob(job.Role).Select(problem => new PolicyProblem(JobFields.Of(job.Purpose, problem.Path), problem.Message))));
        return new(policy.Name, [.. problems.Distinct()], [.. warnings.Distinct()], things, [.. jobs.Values]);

        static ProtectedThing StandIn(PolicyThing thing) => new(
            thing.Kind, thing.Name, thing.Node is not null || thing.Kind is ThingKind.Volume or ThingKind.Node or ThingKind.Machine ? "node" : null,
            thing.With ?? (thing.Kind is ThingKind.SharedVolume or ThingKind.Database ? "role" : null), ["/"], thing.Exclude, thing.Server);
    }

    private static IEnumerable<(string Purpose, ProtectedThing? Thing, JobText Text)> JobsOf(
        Policy policy, ImmutableArray<ProtectedThing> things, PolicyVault vault, PolicyChecks checks)
    {
        foreach (var thing in things.Select(thing => thing.Group ?? thing).DistinctBy(thing => thing.Key))
        {
            var backup = PolicyNames.Of(policy.Name, thing.Key, vault.Name, RoleBackups.IsGroup(thing.Key) ? thing.Role! : thing.Name, null);
            yield return ("backup", thing, thing.Kind == ThingKind.Cluster ? Manifest(policy, thing, vault, backup) : thing.Kind == ThingKind.Image ? Image(policy, thing, vault, backup) : thing.Kind == ThingKind.Database ? Database(policy, thing, thing.Server, vault, backup) : Files(policy, thing, vault, backup));
            // A log job empties the spool: with one per vault, every vault would get WAL with gaps. The members of a replicated role wait for all jobs.
            if (thing.HasWal && (thing.Server?.Spool is null || vault.Name == policy.Vaults[0]))
                yield return ("log", thing, Log(policy, thing, thing.Server, vault, $"{backup}-log"));

            // Snapshots of a database carry its name as their host, all others that of their job: what this prunes and proves is what this policy made.
            var host = thing.Kind == ThingKind.Database ? thing.Name : backup;
            if (!policy.Retention.Keep.IsEmpty) yield return ("prune", thing, Prune(policy, thing, vault, $"{backup}-prune", host));
            if (policy.Verification.ProofWhen is not null) yield return ("proof", thing, Proof(policy, thing, vault, $"{backup}-proof", host));
        }

        var name = PolicyNames.Of(policy.Name, "check", vault.Name, vault.Name, "check");
        var placed = things.FirstOrDefault(thing => (thing.Node ?? thing.Role) is not null);
        yield return ("check", null, checks.Complete(Begin(policy, null, vault, name, "check"), vault, placed));
    }

    private static JobText Files(Policy policy, ProtectedThing thing, PolicyVault vault, string name) =>
        Begin(policy, thing, vault, name, "backup").AddPlace(thing, policy.Schedule).Add(policy.Schedule).Add("consistency", policy.Consistency)
            .Add("allow-empty", thing.AllowEmpty ? "on" : null)
            .Add(Contracts.Jobs.SqlServerSource.Key, thing.SqlServer ?? ImmutableDictionary<string, string>.Empty)
            .Add("machine", thing.Kind == ThingKind.Machine ? "on" : null)
            .Add("paths", thing.Kind == ThingKind.Machine ? [] : thing.Paths).Add("one-file-system", thing.Kind is ThingKind.Tree or ThingKind.Machine ? null : "on").Add("exclude", thing.Exclude).Add("tags", [$"hf:thing={thing.Key.Replace(',', '_')}"]); // A comma separates tags.

    private static JobText Manifest(Policy policy, ProtectedThing thing, PolicyVault vault, string name) =>
        Begin(policy, thing, vault, name, "manifest").AddPlace(thing, policy.Schedule).Add(policy.Schedule, except: Configuration.Jobs.JobProperties.OfBackups.Select(rule => rule.Name).Append("type")).Add("tags", [$"hf:thing={thing.Key}"]);

    private static JobText Image(Policy policy, ProtectedThing thing, PolicyVault vault, string name) =>
        Begin(policy, thing, vault, name, "image").AddPlace(thing, policy.Schedule).Add(policy.Schedule).Add("consistency", policy.Consistency).Add("path", thing.Name).Add("tags", [$"hf:thing={thing.Key.Replace(',', '_')}"]);

    private static JobText Database(Policy policy, ProtectedThing thing, DatabaseServer? server, PolicyVault vault, string name) =>
        Begin(policy, thing, vault, name, "database").AddPlace(thing, policy.Schedule).Add(policy.Schedule).Add("consistency", policy.Consistency)
            .Add("database", thing.Name).Add("role", thing.IsReplicated ? thing.Role : null).AddServer(server)
            .Add("clone-directory", server?.CloneDirectory).Add("programs", server?.Programs);

    // Log is what is lost between two backups, so it goes three times as often as the objective asks, and needs no window: there is little of it.
    private static JobText Log(Policy policy, ProtectedThing thing, DatabaseServer? server, PolicyVault vault, string name) =>
        Begin(policy, thing, vault, name, "database").AddPlace(thing, policy.Schedule)
            .Add("schedule", $"every {Durations.Format(TimeSpan.FromSeconds(Math.Clamp(Math.Floor((policy.Rpo ?? TimeSpan.FromMinutes(15)).TotalSeconds / 3), 10, 3600)))}").Add("retries", policy.Schedule.Rules.GetValueOrDefault("retries"))
            .Add("database", thing.Name).Add("role", thing.IsReplicated ? thing.Role : null).Add("type", "log").Add("spool", server?.Spool)
            .AddServer(server is { BinaryLog: true } ? server : null).Add("programs", server?.Programs);

    private static JobText Prune(Policy policy, ProtectedThing thing, PolicyVault vault, string name, string host) =>
        Begin(policy, thing, vault, name, "prune").AddPlace(null, policy.Schedule)
            .Add("schedule", policy.Retention.When ?? string.Create(CultureInfo.InvariantCulture, $"{PolicyNames.Spread(name, 60)} {1 + PolicyNames.Spread(name + "h", 4)} * * 0")).Add("zone", policy.Schedule.Zone)
            .Add("host", host).Add("keep", policy.Retention.Keep).Add("delay", policy.Retention.Delay);

    private static JobText Proof(Policy policy, ProtectedThing thing, PolicyVault vault, string name, string host) =>
        Begin(policy, thing, vault, name, "proof").AddPlace(null, policy.Schedule)
            .Add("schedule", policy.Verification.ProofWhen).Add("zone", policy.Schedule.Zone).Add("host", host).Add("scratch", policy.Verification.Scratch).Add("sample", policy.Verification.Sample)
            .Add("programs", thing.Server?.Programs)
            .Add(PolicyBoot.Keys(thing.Kind is ThingKind.Image or ThingKind.Machine ? policy.Verification : new()));

    private static JobText Begin(Policy policy, ProtectedThing? thing, PolicyVault? vault, string name, string run) =>
        new JobText(name, run).Add("policy", policy.Name).Add("thing", thing?.Key).Add("vault", vault?.Location).Add("password-file", vault?.PasswordFile)
            .Add("user", policy.User).Add("desired", policy.Suspended ? "offline" : "online");

    private static void Add(Draft draft, IDeclarationSchema schema, IReadOnlyCollection<NodeName>? nodes, SortedDictionary<string, PolicyJob> jobs, List<PolicyProblem> problems, List<PolicyProblem> warnings)
    {
        var (name, text) = (draft.Text.Name, draft.Text.ToString());
        var read = schema.Read(text, name, nodes);
        // That no job can run on the node that has a thing is told already, of the thing.
        foreach (var problem in read.Problems.Where(problem => draft.Thing?.Node is null || !problem.Path.EndsWith(".possible-owners", StringComparison.Ordinal))) problems.Add(new(JobFields.Of(draft.Purpose, problem.Path), problem.Message));
        if (!read.Problems.IsEmpty) return;
        warnings.AddRange(read.Warnings.Select(warning => new PolicyProblem(JobFields.Of(draft.Purpose, warning.Path), warning.Message)));
        if (!jobs.TryAdd(name, new PolicyJob(name, draft.Purpose, draft.Thing?.Key, draft.Vault, text, read.Roles.Single())))
            problems.Add(new("things", $"the job for {draft.Thing?.Key ?? draft.Vault} would have the duplicate name {name}; rename the policy.")); // One in four thousand million.
    }

    /// <summary>Rules that count would let log go between two bases, and with it every point in time after it.</summary>
    private static void CheckKeepOfDatabases(Policy policy, ImmutableArray<ProtectedThing> things, List<PolicyProblem> problems)
    {
        if (things.FirstOrDefault(thing => thing.HasWal) is not { } database) return;
        foreach (var rule in policy.Retention.Keep.Keys.Where(rule => rule != "within"))
            problems.Add(new($"retention.keep.{rule}", $"would leave gaps in the {EngineCapabilities.LogNameOf(database.Server?.Engine)} archive of {database.Key}. Use 'within', or a separate policy for databases."));
    }

    private sealed record Draft(string Purpose, ProtectedThing? Thing, string Vault, JobText Text);
}
