using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyPlanTests
{
    [Fact]
    public void Applying_a_policy_again_changes_nothing()
    {
        var preview = PolicyPlan.Preview(PolicySamples.Compile(PolicySamples.Gold), PolicySamples.Applied(PolicySamples.Gold));

        Assert.Equal("", preview.Diff);
        Assert.All(preview.Jobs, job => Assert.Equal("unchanged", job.Action));
    }

    [Fact]
    public void A_change_is_shown_as_what_changes_in_which_job()
    {
        var preview = PolicyPlan.Preview(PolicySamples.Compile(PolicySamples.Gold with { Schedule = new() { When = "every 30m" } }), PolicySamples.Applied(PolicySamples.Gold));

        var changed = Assert.Single(preview.Jobs, job => job.Action == "update");
        Assert.Equal($"~ roles.{changed.Name}.resources.job.schedule: every 1h -> every 30m", preview.Diff);
    }

    [Fact]
    public void A_new_job_is_one_line_of_the_difference()
    {
        var preview = PolicyPlan.Preview(PolicySamples.Compile(PolicySamples.Gold), []);

        Assert.Equal(preview.Jobs.Select(job => $"+ roles.{job.Name}").Order(StringComparer.Ordinal), preview.Diff.Split('\n').Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_policy_that_is_narrowed_retires_the_jobs_of_what_it_no_longer_means_and_no_other()
    {
        var wide = PolicySamples.Gold with { Things = [.. PolicySamples.Gold.Things, new() { Kind = ThingKind.SharedVolume, Name = "projects" }] };
        RoleSpec[] cluster = [.. PolicySamples.Applied(wide), .. PolicySamples.Applied(wide with { Name = "gold-x" }), ByHand("nightly")];

        var preview = PolicyPlan.Preview(PolicySamples.Compile(PolicySamples.Gold), cluster);

        var retired = preview.Jobs.Where(job => job.Action == "retire").ToList();
        Assert.Equal(3, retired.Count);
        Assert.All(retired, job => Assert.Equal("shared-volume:projects", job.Thing));
        Assert.All(retired, job => Assert.DoesNotContain("gold-x", job.Name, StringComparison.Ordinal));
        Assert.Contains(preview.Warnings, warning => warning.Message.Contains("stay in their vaults", StringComparison.Ordinal));
    }

    [Fact]
    public void A_policy_that_is_deleted_retires_all_of_its_jobs()
    {
        var preview = PolicyPlan.Deletion("gold", [.. PolicySamples.Applied(PolicySamples.Gold), ByHand("nightly")]);

        Assert.Equal(["retire", "retire", "retire", "retire"], preview.Jobs.Select(job => job.Action));
    }

    [Fact]
    public void A_policy_with_a_mistake_retires_nothing()
    {
        var preview = PolicyPlan.Preview(PolicySamples.Compile(PolicySamples.Gold with { Vaults = ["nowhere"] }), PolicySamples.Applied(PolicySamples.Gold));

        Assert.NotEmpty(preview.Problems);
        Assert.Empty(preview.Jobs);
    }

    [Fact]
    public void A_second_log_job_of_a_database_is_surplus_only_while_the_wanted_one_exists()
    {
        var database = new PolicyThing { Kind = ThingKind.Database, Name = "orders", With = "db", Server = new() { Data = "/srv/pg", Spool = "/srv/wal" } };
        var policy = PolicySamples.Gold with { Things = [database], Vaults = ["office", "far"], Retention = new() };
        var compiled = PolicySamples.Compile(policy);
        var far = PolicySamples.Compile(policy with { Vaults = ["far"] }).Jobs;
        var second = far.Single(job => job.Purpose == "log");

        Assert.Equal([second.Name], PolicyPlan.SurplusLogJobs(compiled, [.. PolicySamples.Applied(policy), second.Role]).ToArray());
        Assert.Empty(PolicyPlan.SurplusLogJobs(compiled, [second.Role]));
        // Other jobs of a vault that the policy no longer names are left to an administrator.
        var alone = policy with { Vaults = ["office"] };
        Assert.Equal([second.Name], PolicyPlan.SurplusLogJobs(PolicySamples.Compile(alone), [.. PolicySamples.Applied(alone), .. far.Select(job => job.Role)]).ToArray());
    }

    [Fact]
    public void What_a_machine_no_longer_tells_retires_nothing_by_itself()
    {
        var policy = PolicySamples.Gold with { Things = [new() { Kind = ThingKind.Node, Name = "*" }] };
        var cluster = PolicySamples.Applied(policy).Where(role => PolicyPlan.ThingOf(role) != "node:b@b").ToArray();
        var less = PolicyCompiler.Compile(policy, [PolicySamples.Office], PolicySamples.Inventory with { Things = [.. PolicySamples.Inventory.Things.Where(thing => thing.Node == "b")] }, PolicySamples.Schema);

        var byItself = PolicySamples.Missing(less, cluster);

        Assert.NotEmpty(byItself);
        Assert.All(byItself, job => Assert.Equal("node:b@b", job.Thing));
        // What was only kept of a machine may be of long ago.
        var kept = PolicyCompiler.Compile(policy, [PolicySamples.Office], PolicySamples.Inventory with { Nodes = [.. PolicySamples.Inventory.Nodes.Select(node => node with { Told = false })] }, PolicySamples.Schema);
        Assert.NotEmpty(kept.Jobs);
        Assert.All(PolicySamples.Missing(kept, []), job => Assert.Null(job.Thing));
    }

    [Theory]
    [InlineData(ThingKind.Volume, "*", null, "volume:/@b")]
    [InlineData(ThingKind.Volume, "/", "b", "volume:/@b")]
    [InlineData(ThingKind.Node, "*", null, "node:b@b")]
    public void A_job_of_a_machine_that_told_nobody_what_it_has_stays_also_when_somebody_applies_its_policy(ThingKind kind, string name, string? node, string thing)
    {
        var policy = PolicySamples.Gold with { Things = [new() { Kind = kind, Name = name, Node = node }] };
        var (cluster, wide) = (PolicySamples.Applied(policy), policy with { Schedule = new() { When = "every 30m" } });
        Assert.Contains(cluster, role => PolicyPlan.ThingOf(role) == thing);

        var unseen = PolicyPlan.Preview(Seen(wide, told: false), cluster);
        var seen = PolicyPlan.Preview(Seen(policy with { Things = [.. policy.Things, new() { Kind = ThingKind.Tree, Name = "/srv" }] }, told: true), cluster);

        Assert.Empty(unseen.Problems);
        Assert.DoesNotContain(unseen.Jobs, job => job.Action == "retire");
        Assert.Contains(unseen.Jobs, job => (job.Action, job.Thing) == ("unchanged", thing));
        Assert.Contains(unseen.Warnings, warning => warning.Field == "things[0]" && warning.Message.Contains("the inventory of b is not available", StringComparison.Ordinal));
        // That it has nothing any more is for the machine to say.
        if (node is null) Assert.Contains(seen.Jobs, job => (job.Action, job.Thing) == ("retire", thing));

        // b is away, and nobody knows anything of it; a told.
        static CompiledPolicy Seen(Policy policy, bool told) => PolicyCompiler.Compile(policy, [PolicySamples.Office], PolicySamples.Inventory with
        {
            Nodes = [.. PolicySamples.Inventory.Nodes.Select(node => node with { Told = node.Name == "a" || told })], Things = [.. PolicySamples.Inventory.Things.Where(thing => thing.Node != "b")],
        }, PolicySamples.Schema);
    }

    [Fact]
    public void What_a_policy_no_longer_means_retires_whether_its_machine_told_or_not()
    {
        var wide = PolicySamples.Gold with { Things = [new() { Kind = ThingKind.Volume, Name = "*" }] };
        var nobody = PolicySamples.Inventory with { Nodes = [.. PolicySamples.Inventory.Nodes.Select(node => node with { Told = false })] };

        var preview = PolicyPlan.Preview(PolicyCompiler.Compile(wide with { Things = [new() { Kind = ThingKind.Volume, Name = "*", Node = "a" }] }, [PolicySamples.Office], nobody, PolicySamples.Schema), PolicySamples.Applied(wide));

        var retired = preview.Jobs.Where(job => job.Action == "retire").Select(job => job.Thing).ToList();
        Assert.Equal(["volume:/@b"], retired.Distinct());
    }

    [Fact]
    public void A_vault_that_a_policy_lets_go_loses_its_jobs_also_those_of_machines_that_told_nobody_what_they_have()
    {
        var both = PolicySamples.Gold with { Things = [new() { Kind = ThingKind.Volume, Name = "*" }], Vaults = ["office", "far"] };
        var away = PolicySamples.Inventory with { Nodes = [.. PolicySamples.Inventory.Nodes.Select(node => node with { Told = node.Name == "a" })], Things = [.. PolicySamples.Inventory.Things.Where(thing => thing.Node != "b")] };

        var preview = PolicyPlan.Preview(PolicyCompiler.Compile(both with { Vaults = ["office"] }, [PolicySamples.Office, PolicySamples.Far], away, PolicySamples.Schema), PolicySamples.Applied(both));
        // Nobody knows the place any more: the vault may have moved, and what goes there is not let go.
        var moved = PolicyPlan.Preview(PolicyCompiler.Compile(both, [PolicySamples.Office, PolicySamples.Far with { Location = "/srv/nearer" }], away, PolicySamples.Schema), PolicySamples.Applied(both));

        var ofB = preview.Jobs.Where(job => job.Thing == "volume:/@b").ToList();
        Assert.Equal(["retire", "unchanged"], ofB.Select(job => job.Action).Distinct().Order(StringComparer.Ordinal));
        Assert.Equal(ofB.Count / 2, ofB.Count(job => job.Action == "retire"));
        Assert.DoesNotContain(moved.Jobs, job => job.Thing == "volume:/@b" && job.Action == "retire");
    }

    [Fact]
    public void A_shared_volume_whose_file_system_nobody_told_keeps_its_jobs()
    {
        var policy = PolicySamples.Gold with { Things = [new() { Kind = ThingKind.SharedVolume, Name = "*", FileSystems = ["xfs"] }] };
        var nobody = PolicySamples.Inventory with { Things = [.. PolicySamples.Inventory.Things.Select(thing => thing.Kind == ThingKind.SharedVolume ? thing with { FileSystem = null } : thing)] };
        var unknown = PolicySamples.Inventory with { Things = [], KnowsShared = false };

        foreach (var inventory in (PolicyInventory[])[nobody, unknown])
            Assert.DoesNotContain(PolicyPlan.Preview(PolicyCompiler.Compile(policy, [PolicySamples.Office], inventory, PolicySamples.Schema), PolicySamples.Applied(policy)).Jobs, job => job.Action == "retire");
    }

    [Fact]
    public void A_role_of_somebody_else_is_not_taken_over_for_having_the_name()
    {
        var name = PolicySamples.Compile(PolicySamples.Gold).Jobs[0].Name;

        var preview = PolicyPlan.Preview(PolicySamples.Compile(PolicySamples.Gold), [ByHand(name)]);

        Assert.Contains(name, Assert.Single(preview.Problems).Message, StringComparison.Ordinal);
    }

    private static RoleSpec ByHand(string name) => DeclarationReader.Read($"{{ kind: Job, name: {name}, run: command, command: [/bin/true] }}", "test.yaml", null).Roles.Single();
}
