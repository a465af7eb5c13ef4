using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Upgrades;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncMembershipsTests
{
    private const int Format = SyncEndpointSpec.MembershipFormat;

    [Fact]
    public void An_endpoint_keeps_its_membership_only_while_it_stays()
    {
        var first = SyncMemberships.Assign(null, Declare("/y", "/z"), Format);

        var moved = SyncMemberships.Assign(first, Declare("/other"), Format);
        var returned = SyncMemberships.Assign(moved, Declare("/other", "/z"), Format);
        var recreated = SyncMemberships.Assign(first with { Deleting = true }, Declare("/y", "/z"), Format);

        Assert.Equal(first, SyncMemberships.Assign(first, Declare("/y", "/z"), Format));
        Assert.Equal([true, true, false], Ids(first).Zip(Ids(returned), (before, after) => before == after));
        Assert.Equal([0, 1, 0], returned.Sync!.Endpoints.Select(endpoint => endpoint.Moves ?? 0));
        Assert.Empty(Ids(first).Intersect(Ids(recreated)));
    }

    [Fact]
    public void A_sync_of_an_earlier_release_is_stored_as_before()
    {
        var released = Declare("/y");

        var applied = SyncMemberships.Assign(released, Declare("/y"), Format);

        Assert.Equal(released, applied);
        var stored = Encoding.UTF8.GetString(RegistryJson.Encode(applied, RegistryJson.Default.RoleSpec).Span);
        Assert.DoesNotMatch("membership|moves", stored);
    }

    [Fact]
    public void An_older_record_format_gets_a_warning_instead()
    {
        var applied = SyncMemberships.Assign(Declare("/y"), Declare("/y", "/z"), Format - 1);

        RecordFormat.Require(applied, Format - 1, "The sync");
        var warning = Assert.Single(SyncMemberships.Warnings(Declare("/y"), applied, Format - 1));
        Assert.Contains("left at e2,", warning, StringComparison.Ordinal);
        Assert.Empty(SyncMemberships.Warnings(Declare("/y"), applied, Format));
    }

    private static IEnumerable<string?> Ids(RoleSpec role) => role.Sync!.Endpoints.Select(one => one.Membership);

    private static RoleSpec Declare(params string[] paths)
    {
        var endpoints = paths.Prepend("/x").Select((path, i) => $"  e{i}: {{ node: a, path: {path} }}\n");
        var yaml = $"kind: Sync\nname: docs\nrule: multi-way\nendpoints:\n{string.Concat(endpoints)}";
        return DeclarationReader.Read(yaml, "sync.yaml", null).Roles.Single();
    }
}
