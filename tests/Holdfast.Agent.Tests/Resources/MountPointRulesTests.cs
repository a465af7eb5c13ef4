using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.MountPoints;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class MountPointRulesTests
{
    private const string Volume = """
        data:
          possible-owners: [a]
          resources:
            disk: { type: disk, device: /dev/sdb }
            volume: { type: shared-volume, path: /srv/data }
        """;

    [Fact]
    public void A_disk_is_locked_on_its_possible_owners_and_a_volume_on_every_member()
    {
        const string Disk = "{ type: disk, device: /dev/sdc, target: /srv/db/ }";
        var scene = Declared($"{Volume}\ndb: {{ possible-owners: [a, b], resources: {{ disk: {Disk} }} }}");

        Assert.Equal("/srv/data /srv/db", PathsOn(scene, "a"));
        Assert.Equal("/srv/data /srv/db", PathsOn(scene.Node("b", NodeIntent.Draining), "b"));
        Assert.Equal("/srv/data", PathsOn(scene, "c"));
        Assert.Equal("", PathsOn(scene.Node("b", NodeIntent.Evicted), "b"));
    }

    [Theory]
    [InlineData("[outer]", "/srv/db")]
    [InlineData("[]", "")]
    public void No_lock_is_on_another_disk_or_above_an_independent_mount(string dependencies, string expected)
    {
        var scene = Declared(
            $$"""
            db:
              resources:
                outer: { type: disk, device: /dev/sdb, target: /srv/db }
                inner: { type: disk, device: /dev/sdc, target: /srv/db/wal, depends-on: {{dependencies}} }
            """
        );

        Assert.Equal(expected, PathsOn(scene, "a"));
    }

    [Fact]
    public void A_volume_shows_the_files_of_a_member_that_cannot_attach_it()
    {
        var view = Declared(Volume).View;
        var problem = MountPointRules.Describe(R("data"), N("c"), new("/srv/data", ["1", "2", "3", "4"], null));
        view = view with { Services = view.Services.Add(N("c"), new(new([problem]), 1)) };

        var shown = Assert.Single(ServiceProblem.Of(view, view.Roles[R("data")].Value));

        Assert.Contains("on node c: 1, 2, 3 and more.", shown.Message, StringComparison.Ordinal);
    }

    private static Scene Declared(string roles)
    {
        var declared = DeclarationReader.Read($"roles:\n  {roles.ReplaceLineEndings("\n  ")}", "test", null);
        declared.ThrowIfInvalid();
        return declared.Roles.Aggregate(Of("a", "b", "c"), (scene, role) => scene.Role(role.Name.Value, _ => role));
    }

    private static string PathsOn(Scene scene, string node) =>
        string.Join(' ', MountPointRules.Of(scene.View, N(node)).Select(one => one.Path).Order(StringComparer.Ordinal));
}
