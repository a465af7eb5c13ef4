using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;
using static Holdfast.Configuration.ResourceProperties;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class JobReconciliationTests
{
    private static readonly PolicyVault Moved = Office with { Location = "/mnt/new" };
    private static readonly RoleSpec[] Released = Applied(Gold);
    private static readonly RoleSpec[] Current = [.. Released.Select(JobDigest.Add)];

    [Fact]
    public void Jobs_follow_their_vault_and_a_stopped_one_stays_stopped()
    {
        RoleSpec[] stopped = [.. Current.Select(role => role with { Desired = DesiredState.Offline })];

        var plan = JobReconciliation.Of(CompileWith(Moved), stopped, canUpdate: true);

        Assert.Empty(plan.Unconfirmed);
        Assert.Equal(Current.Length, plan.Updates.Length);
        Assert.All(plan.Updates, role => Assert.Equal("/mnt/new", role.Resources[0].Text("vault")));
        Assert.All(plan.Updates, role => Assert.Equal(DesiredState.Offline, role.Desired));
        Assert.Empty(JobReconciliation.Of(CompileWith(Moved), plan.Updates, canUpdate: true).Updates);
    }

    [Fact]
    public void A_difference_from_before_the_upgrade_waits_for_confirmation()
    {
        var plan = JobReconciliation.Of(CompileWith(Moved), Released, canUpdate: true);

        Assert.Empty(plan.Updates);
        Assert.Equal(Released.Select(role => role.Name.Value), plan.Unconfirmed);
        Assert.Equal(Compile(Gold).Jobs.Single(job => job.Purpose == "backup").Name, Assert.Single(plan.Misdirected));
    }

    [Fact]
    public void A_released_job_that_matches_its_policy_only_gains_a_digest()
    {
        var plan = JobReconciliation.Of(Compile(Gold), Released, canUpdate: true);

        Assert.Empty(plan.Unconfirmed);
        Assert.Equal(Released.Select(JobDigest.Of), plan.Updates.Select(JobDigest.Of));
        Assert.All(plan.Updates, role => Assert.True(JobDigest.IsIntact(role)));
    }

    [Fact]
    public void No_job_is_updated_until_every_node_has_the_new_record_format()
    {
        Assert.Empty(JobReconciliation.Of(Compile(Gold), Released, canUpdate: false).Updates);
        Assert.Empty(JobReconciliation.Of(CompileWith(Moved), Current, canUpdate: false).Updates);
    }

    [Fact]
    public void A_longer_retention_that_was_set_on_the_job_is_not_overwritten()
    {
        var prune = Current.Single(role => role.Resources[0].Text("run") == "prune");
        var keys = JobDigest.KeysOf(prune).SetItem("keep", PropertyValue.Of(Map(("yearly", "7"))));
        RoleSpec[] roles = [.. Current.Except([prune]), JobDigest.WithKeys(prune, keys)];

        var plan = JobReconciliation.Of(Compile(Gold), roles, canUpdate: true);

        Assert.Empty(plan.Updates);
        Assert.Equal([prune.Name.Value], plan.Unconfirmed);
    }

    [Theory]
    [InlineData(ThingKind.Volume, "*", "a")]
    [InlineData(ThingKind.Node, "a", null)]
    public void An_unmounted_volume_stays_in_the_backup_until_someone_confirms(
        ThingKind kind,
        string name,
        string? node
    )
    {
        var policy = Gold with
        {
            Things =
            [
                new()
                {
                    Kind = kind,
                    Name = name,
                    Node = node,
                },
            ],
        };
        RoleSpec[] roles = [.. Applied(policy).Select(JobDigest.Add)];
        var unmounted = PolicySamples.Inventory with
        {
            Things = PolicySamples.Inventory.Things.RemoveAll(thing => thing.Name == "/scratch"),
        };
        var backup = roles.Single(role => role.Resources[0].List("paths").Contains("/scratch"));

        var plan = JobReconciliation.Of(PolicyCompiler.Compile(policy, [Office], unmounted, Schema), roles, true);

        Assert.Empty(plan.Updates);
        Assert.Contains(backup.Name.Value, plan.Unconfirmed);
    }

    [Fact]
    public void A_renamed_policy_keeps_its_jobs()
    {
        var renamed = PolicyIdentities.Rename(Gold, "platinum");

        var roles = JobReconciliation.Rename(renamed, Current).ToList();

        Assert.Equal(Current.Select(role => role.Name), roles.Select(role => role.Name));
        var plan = JobReconciliation.Of(Compile(renamed), roles, canUpdate: true);
        Assert.True(plan is { Missing: [], Updates: [], Unconfirmed: [] });
        Assert.Null(PolicyIdentities.Rename(renamed, "gold").Id);
    }

    [Theory]
    [InlineData("gold", null, "name")]
    [InlineData("platinum", "silver", "name")]
    [InlineData("silver", "platinum", "id")]
    [InlineData("platinum", null, null)]
    [InlineData("diamond", "gold", null)]
    public void No_other_policy_can_take_the_name_or_the_first_name_of_one(string name, string? id, string? refused)
    {
        Policy[] stored = [PolicyIdentities.Rename(Gold, "platinum")];

        Assert.Equal(refused, PolicyIdentities.FindConflict(Gold with { Name = name, Id = id }, stored, [])?.Field);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Policies_that_share_a_database_get_a_warning_until_the_upgrade_is_finished(bool isFinished, int count)
    {
        var server = new DatabaseServer { Engine = "postgresql", Data = "/srv/pg" };
        var daily = Gold with
        {
            Things =
            [
                new()
                {
                    Kind = ThingKind.Database,
                    Name = "orders",
                    Node = "a",
                    Server = server,
                },
            ],
        };
        var planner = new PolicyPlanner([daily], [Office], PolicySamples.Inventory, Schema, canHeal: true, isFinished);

        var preview = planner.Plan([daily with { Name = "archive" }], ItemHistories.Empty, Applied(daily)).Previews[0];

        Assert.Empty(preview.Problems);
        Assert.Equal(count, preview.Warnings.Count(one => one.Message.Contains("gold also prunes database orders")));
    }

    private static CompiledPolicy CompileWith(PolicyVault vault) =>
        PolicyCompiler.Compile(Gold, [vault], PolicySamples.Inventory, Schema);
}
