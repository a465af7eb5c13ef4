using Holdfast.Management.Alerts;
using Holdfast.Management.Tests.Coverage;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class BoundRolesTests
{
    [Fact]
    public void The_backup_job_of_a_role_with_one_possible_owner_loses_no_redundancy()
    {
        var world = new CoverageWorld();
        world.Disk("pinned", "data", "/srv/pinned");
        world.Change("pinned", role => role with { PossibleOwners = [new("a")] });
        world.Job("of-pinned", "pinned", CoverageWorld.Far, "run=backup", "paths=/srv/pinned");
        world.Job("of-shop", "shop", CoverageWorld.Far, "run=backup", "paths=/srv/shop");

        Assert.Equal(["of-pinned", "pinned"], BoundRoles.Of([.. world.Topology.Roles.Values]).Order());
    }
}
