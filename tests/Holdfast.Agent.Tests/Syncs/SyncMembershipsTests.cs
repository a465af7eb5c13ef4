using System.Collections.Immutable;
using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Upgrades;
using Holdfast.Store;
using Holdfast.Store.Backup;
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

    [Fact]
    public void A_restored_configuration_does_not_revive_a_membership()
    {
        var saved = SyncMemberships.Assign(null, Declare("/y", "/z"), Format);
        var current = SyncMemberships.Assign(saved, Declare("/y"), Format);
        var settings = new ClusterSettings
        {
            Id = "c1",
            Name = "office",
            Profile = "lan",
            Generation = 1,
            Format = Format,
        };
        var key = RegistryKeys.Role(saved.Name);
        var records = ImmutableSortedDictionary<string, StoreRecord>
            .Empty.Add(key, new(key, Encode(current), 1))
            .Add(
                RegistryKeys.Settings,
                new(RegistryKeys.Settings, RegistryJson.Encode(settings, RegistryJson.Default.ClusterSettings), 1)
            );
        var backup = ImmutableSortedDictionary<string, ReadOnlyMemory<byte>>.Empty.Add(key, Encode(saved));

        var step = Assert.Single(RestorePlan.Steps(backup, new("store", 1, records)));

        var restored = RegistryJson.Decode(step.Value!.Value, RegistryJson.Default.RoleSpec);
        Assert.Equal([true, true, false], Ids(saved).Zip(Ids(restored), (before, after) => before == after));

        static ReadOnlyMemory<byte> Encode(RoleSpec role) => RegistryJson.Encode(role, RegistryJson.Default.RoleSpec);
    }

    private static IEnumerable<string?> Ids(RoleSpec role) => role.Sync!.Endpoints.Select(one => one.Membership);

    private static RoleSpec Declare(params string[] paths)
    {
        var endpoints = paths.Prepend("/x").Select((path, i) => $"  e{i}: {{ node: a, path: {path} }}\n");
        var yaml = $"kind: Sync\nname: docs\nrule: multi-way\nendpoints:\n{string.Concat(endpoints)}";
        return DeclarationReader.Read(yaml, "sync.yaml", null).Roles.Single();
    }
}
