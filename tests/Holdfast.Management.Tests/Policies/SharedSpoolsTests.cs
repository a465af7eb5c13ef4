using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SharedSpoolsTests
{
    private static readonly Policy First = PolicyOf("first", "office", "orders", "a");

    [Theory]
    [InlineData("far", "orders", "a", 1)]
    [InlineData("office", "other", "a", 1)]
    [InlineData("office", "orders", "a", 0)]
    [InlineData("far", "other", "b", 0)]
    public void A_second_reader_of_a_spool_is_refused_unless_it_continues_the_same_chain(
        string vault,
        string database,
        string node,
        int problems
    ) => Assert.Equal(problems, Plan(Applied(First), PolicyOf("second", vault, database, node))[0].Problems.Length);

    [Fact]
    public void One_file_can_move_a_database_to_a_policy_with_another_vault()
    {
        var previews = Plan(Applied(First), Gold with { Name = "first" }, PolicyOf("second", "far", "orders", "a"));

        Assert.All(previews, preview => Assert.Empty(preview.Problems));
    }

    [Fact]
    public void Readers_that_exist_already_get_a_warning()
    {
        var second = PolicyOf("second", "far", "orders", "a");

        var preview = Plan([.. Applied(First), .. Applied(second)], second)[0];

        Assert.Empty(preview.Problems);
        Assert.Contains(preview.Warnings, warning => warning.Message.Contains("WAL with gaps"));
    }

    private static PolicyPreview[] Plan(RoleSpec[] roles, params Policy[] declared)
    {
        var planner = new PolicyPlanner([First], [Office, Far], PolicySamples.Inventory, Schema, true, true);
        return [.. planner.Plan([.. declared], ItemHistories.Empty, roles).Previews];
    }

    private static Policy PolicyOf(string name, string vault, string database, string node)
    {
        var server = new DatabaseServer
        {
            Engine = "postgresql",
            Data = "/srv/pg",
            Spool = "/srv/spool",
        };
        return Gold with
        {
            Name = name,
            Vaults = [vault],
            Retention = new(),
            Things =
            [
                new()
                {
                    Kind = ThingKind.Database,
                    Name = database,
                    Node = node,
                    Server = server,
                },
            ],
        };
    }
}
