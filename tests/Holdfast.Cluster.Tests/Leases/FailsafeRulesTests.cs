using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Tests.Leases;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class FailsafeRulesTests
{
    [Theory]
    [InlineData(1, "a", null)]
    [InlineData(2, "a", "b,witness")]
    [InlineData(2, "client", null)]
    public void Promisers_are_the_other_planners_once_every_node_supports_them(
        int format,
        string node,
        string? expected
    )
    {
        NodeRecord[] nodes =
        [
            Node("a"),
            Node("b"),
            Node("witness", NodeKind.Witness),
            Node("client", NodeKind.Client),
            Node("gone") with
            {
                Intent = NodeIntent.Evicted,
            },
        ];
        var view = ClusterView.Empty with
        {
            Settings = new()
            {
                Id = "id",
                Name = "test",
                Profile = "lan",
                Generation = 1,
                Format = format,
            },
            Nodes = nodes.ToImmutableSortedDictionary(each => each.Name, each => new Versioned<NodeRecord>(each, 1)),
        };

        Assert.Equal(expected, FailsafeRules.PromisersOf(view, new(node)));
    }

    [Fact]
    public void Only_fenced_disks_stay_mounted()
    {
        var unset = new ResourceSpec { Name = new("unset"), Type = "disk" };
        var role = new RoleSpec
        {
            Name = new("db"),
            Resources = [Disk("lease"), Disk("operator"), Disk("power"), Disk("reservation"), unset],
        };
        var view = ClusterView.Empty with { Roles = ClusterView.Empty.Roles.Add(role.Name, new(role, 1)) };

        Assert.Equal(
            ["db/operator", "db/operator.reservation", "db/power", "db/power.reservation", "db/unset"],
            FailsafeRules.FencedDisks(view)
        );
    }

    [Theory]
    [InlineData("10.1.0.7", true)]
    [InlineData("FD00::7", true)]
    [InlineData("10.1", false)]
    [InlineData("10.1.0.7/24", false)]
    [InlineData("[fd00::7]:80", false)]
    [InlineData("127.0.0.1", false)]
    [InlineData("0.0.0.0", false)]
    [InlineData("224.0.0.1", false)]
    [InlineData("db01", false)]
    public void A_second_address_is_a_plain_unicast_address(string address, bool valid) =>
        Assert.Equal(
            valid,
            NodeSettingsRules.Validate(new() { SecondAddress = address }, NodeKind.Witness, TimingProfile.Lan).IsEmpty
        );

    private static NodeRecord Node(string name, NodeKind kind = NodeKind.Member) =>
        new()
        {
            Name = new(name),
            Kind = kind,
            Voter = false,
            Address = "",
            ApiPort = 1,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "",
        };

    private static ResourceSpec Disk(string fence) =>
        new()
        {
            Name = new(fence),
            Type = "disk",
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty.Add("fence", PropertyValue.Of(fence)),
        };
}
