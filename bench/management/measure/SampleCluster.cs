using System.Collections.Immutable;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Bench.Management;

/// <summary>
/// A cluster whose policies back up the same directories on every node each night. On one node, that stopped days ago.
/// </summary>
internal sealed class SampleCluster
{
    public const int DirectoriesPerNode = 50;
    public static readonly DateTimeOffset Now = new(2026, 11, 1, 12, 0, 0, TimeSpan.Zero);

    private const string ClusterId = "1";
    private const int SnapshotsPerItem = 100;
    private const int PolicyCount = 10;
    private static readonly string[] Nodes = [.. Enumerable.Range(1, 20).Select(number => $"node-{number}")];
    private static readonly PolicyVault Vault = new("far", "rest:https://192.0.2.9:8000/far", "/etc/holdfast/far.key");

    private readonly ILookup<string?, PolicyJob> _backups;

    public SampleCluster()
    {
        var inventory = new PolicyInventory([.. Nodes.Select(node => new InventoryNode(node, true))], [], []);
        var schema = new DeclarationSchema((_, _) => []);
        Policies = [.. Enumerable.Range(0, PolicyCount).Select(CreatePolicy)];
        var compiled = Policies.Select(policy => PolicyCompiler.Compile(policy, [Vault], inventory, schema)).ToList();
        if (compiled.SelectMany(policy => policy.Problems).FirstOrDefault() is { } problem)
            throw new InvalidOperationException($"{problem.Field} {problem.Message}");

        var jobs = compiled.SelectMany(policy => policy.Jobs).ToList();
        _backups = jobs.Where(job => job.Purpose == "backup").ToLookup(job => job.Thing);
        Items = [.. Policies.Zip(compiled).SelectMany(pair => pair.Second.Things, (pair, item) => (pair.First, item))];
        Topology = new(CreateStatus(), jobs.ToDictionary(job => job.Name, job => job.Role))
        {
            Volumes = Nodes.ToDictionary(
                node => node,
                IReadOnlyList<LocalVolume> (_) => [new(["/"], "/dev/sda1", "ext4", ["/dev/sda"])]
            ),
        };
        Listing = new(Vault.Location, Vault.Name)
        {
            Listed = Now,
            ListedOn = [Nodes[0]],
            ListedRuns = jobs.Select(job => VaultSource.RunKey(job.Name, "r0")).ToHashSet(),
        };
    }

    public IReadOnlyList<Policy> Policies { get; }

    public IReadOnlyList<(Policy Policy, ProtectedThing Item)> Items { get; }

    public ClusterTopology Topology { get; }

    public VaultState Listing { get; }

    public IEnumerable<CatalogueEntry> ListSnapshots() =>
        Items
            .SelectMany(one => BackupTimes(one.Item), (one, time) => (one.Item, Time: time))
            .Select(
                (one, index) =>
                    new CatalogueEntry
                    {
                        Id = $"{index:x64}",
                        Taken = one.Time,
                        Host = JobOf(one.Item),
                        Node = one.Item.Node,
                        Paths = one.Item.Paths,
                        Facts = new() { Consistency = "live", Cluster = ClusterId },
                    }
            );

    /// <summary>Returns what <see cref="ComplianceWatch"/> gathers from the jobs' ledgers and the history.</summary>
    public List<ThingFacts> GatherFacts() =>
        [
            .. from one in Items
            let times = BackupTimes(one.Item)
            let copy = new VaultCopy(
                Vault.Name,
                JobOf(one.Item),
                [.. times.Select(time => new TakenSnapshot(time, time.AddMinutes(1), 1 << 30))],
                [.. times.Take(JobLedger.RowsKept).Select(CreateRun)],
                NextDue: Now.AddHours(14),
                Takeover: TimeSpan.FromSeconds(10),
                CanMove: true
            )
            select new ThingFacts
            {
                Policy = one.Policy,
                Thing = one.Item,
                Copies = [copy],
                Proofs = [new(Now.AddDays(-2), true, 1 << 30, TimeSpan.FromMinutes(1))],
            },
        ];

    private string JobOf(ProtectedThing item) => _backups[item.JobKey].Single().Name;

    private static IEnumerable<DateTimeOffset> BackupTimes(ProtectedThing item) =>
        Enumerable.Range(item.Node == Nodes[^1] ? 5 : 0, SnapshotsPerItem).Select(age => Now.AddHours(-10 - 24 * age));

    private static JobRun CreateRun(DateTimeOffset time, int age) =>
        new()
        {
            Id = $"r{age}",
            Due = time,
            State = JobState.Completed,
            Reason = "",
            Started = time,
            Ended = time.AddMinutes(1),
        };

    // Every second policy has no RPO, so that one is derived from its schedule.
    private static Policy CreatePolicy(int number) =>
        new()
        {
            Name = $"policy-{number}",
            User = "root",
            Things =
            [
                .. from directory in Enumerable.Range(0, DirectoriesPerNode)
                where directory % PolicyCount == number
                from node in Nodes
                select new PolicyThing
                {
                    Kind = ThingKind.Tree,
                    Name = $"/srv/data-{directory}",
                    Node = node,
                },
            ],
            Vaults = [Vault.Name],
            Schedule = new() { When = "0 2 * * *" },
            Retention = new() { Keep = ImmutableSortedDictionary<string, string>.Empty.Add("daily", "100") },
            Rpo = number % 2 == 0 ? TimeSpan.FromHours(26) : null,
        };

    private static ClusterStatus CreateStatus() =>
        new()
        {
            Name = "bench",
            Id = ClusterId,
            Profile = "lan",
            Revision = 1,
            AnsweredBy = Nodes[0],
            Store = "ok",
            Nodes = [.. Nodes.Select(CreateNode)],
            Roles = [],
            SharedVolumes = [],
            Warnings = [],
        };

    private static NodeStatus CreateNode(string name, int index) =>
        new(name, NodeKind.Member, true, false, $"10.0.0.{index + 1}", "up", NodeIntent.Active, 1, 1, []);
}
