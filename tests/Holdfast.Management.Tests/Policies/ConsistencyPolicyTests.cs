using System.Text.Json;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Configuration.ResourceProperties;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ConsistencyPolicyTests
{
    private const string Header = "kind: Policy\nname: gold\nuser: root\nvaults: [office]\nschedule: every 1h\n";

    private static readonly PolicyInventory Inventory = PolicySamples.Inventory with
    {
        Things =
        [
            .. PolicySamples.Inventory.Things,
            new(ThingKind.Database, "db", null, "db", []),
            new(ThingKind.Cluster, "office", null, null, []),
        ],
    };

    [Fact]
    public void The_minimum_reaches_every_file_image_and_base_backup_and_needs_format_3()
    {
        const string Items =
            "items: [{ shared-volume: '*' }, { image: /vm.img, node: a }, { database: '*' }, { cluster: '*' }]";
        var read = Read($"consistency: crash\n{Items}");
        var stored = JsonSerializer.Deserialize(
            JsonSerializer.Serialize(read, PolicyJson.Default.Policy),
            PolicyJson.Default.Policy
        )!;

        var jobs = Compile(Assert.Single(PolicyText.Read(PolicyText.Write(stored), "p.yaml").Policies)).Jobs;

        var bound = jobs.Where(job => job.Role.Resources.Single().Text("consistency") == "crash").ToList();
        Assert.Equal(
            ["backup", "database", "image"],
            bound.Select(job => job.Role.Resources.Single().Text("run")).Order(StringComparer.Ordinal)
        );
        foreach (var job in bound)
        {
            Assert.Equal(
                "format.not-yet",
                Assert.Throws<HoldfastException>(() => JobKinds.RequireFormat(job.Role, 2)).Code
            );
            JobKinds.RequireFormat(job.Role, 3);
        }
    }

    [Fact]
    public void The_policy_of_the_disaster_recovery_guide_covers_replicated_databases_at_format_2()
    {
        const string Items = "items: [{ cluster: '*' }, { machine: '*' }, { shared-volume: '*' }, { database: '*' }]";

        var jobs = Compile(Read(Items)).Jobs;

        Assert.Empty(PolicyText.Check(Header + Items, "p.yaml", PolicySamples.Schema).Problems);
        Assert.Equal(
            ["backup", "log"],
            jobs.Where(job => job.Thing == "database:db@role/db").Select(job => job.Purpose)
        );
        Assert.All(jobs, job => JobKinds.RequireFormat(job.Role, 2));
        Assert.DoesNotContain(
            "consistency",
            JsonSerializer.Serialize(Read(Items), PolicyJson.Default.Policy),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_unknown_level_is_refused_in_a_policy_and_in_a_job()
    {
        const string Job = "kind: Job\nname: j\nrun: backup\nvault: /v\npassword-file: /p\npaths: [/srv]\n";
        const string Message = "is 'app'; it must be live, crash or application.";

        var policy = PolicyText.Read(Header + "items: [{ node: a }]\nconsistency: app", "p.yaml");
        var job = PolicySamples.Schema.Read(Job + "consistency: app", "j", null);

        Assert.Equal(Message, Assert.Single(policy.Problems).Message);
        Assert.Equal(Message, Assert.Single(job.Problems).Message);
    }

    private static Policy Read(string yaml) => Assert.Single(PolicyText.Read(Header + yaml, "p.yaml").Policies);

    private static CompiledPolicy Compile(Policy policy)
    {
        var compiled = PolicyCompiler.Compile(
            policy,
            [PolicySamples.Office],
            Inventory,
            PolicySamples.Schema,
            canHeal: false
        );
        Assert.Empty(compiled.Problems);
        return compiled;
    }
}
