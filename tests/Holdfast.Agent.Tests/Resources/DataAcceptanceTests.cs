using Holdfast.Agent.Operations;
using Holdfast.Cluster;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Tests.Replication;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DataAcceptanceTests
{
    private static readonly ResourceSpec Disk = new() { Name = new("disk"), Type = "disk" };

    [Fact]
    public void A_restored_database_is_created_only_after_its_loss_is_accepted()
    {
        var scene = Restored("system").Empty("a").Empty("b");
        Assert.Throws<HoldfastException>(() => Accept(scene, "postgres", new()));

        scene = scene.Empty("c");
        Assert.Contains("expects database system, but its members have no database", scene.WaitingOf("db").Sentence);
        Assert.Equal("a", Accept(scene, "postgres", new()).NextOwner());
    }

    [Fact]
    public void A_restored_role_promotes_only_its_own_database()
    {
        var own = Restored("system").Empty("a").Standby("b").Empty("c");
        Assert.Equal("b", own.NextOwner());
        Assert.Throws<HoldfastException>(() => Accept(own, "postgres", new()));

        var other = Restored("lost").Empty("a").Standby("b").Empty("c");
        Assert.Contains("expects database lost", other.WaitingOf("db").Sentence);
        var accepted = Accept(other, "postgres", new());
        Assert.Equal("system", Assert.Single(accepted.View.ExpectedDatabase(Db)!.Ids));
        Assert.Equal("b", accepted.NextOwner());
    }

    [Fact]
    public void A_restored_role_that_still_declares_a_restore_promotes_its_surviving_database()
    {
        var spec = Blocking with { IsRestored = true };
        Assert.Equal("b", Restored("system", spec).Empty("a").Standby("b").Empty("c").NextOwner());
    }

    [Theory]
    [InlineData("before-the-rewind", true)]
    [InlineData("copy-a", false)]
    public void A_kept_copy_stands_for_the_database_only_if_it_is_to_be_the_primary(string copy, bool isMissing)
    {
        var scene = Declared(Blocking).Record(_ => Running().View.ReplicationOf(Db)!).Empty("a").Empty("b").Empty("c");

        scene = scene.Report("a", report => report with { Kept = [new("/kept", 17, "system", copy)] });

        Assert.Equal(isMissing, DataProblems.OfDatabase(scene.View, Db) is not null);
    }

    [Fact]
    public void Data_in_use_is_not_given_up_and_different_findings_need_a_choice()
    {
        var record = DataRecords.Expect(Db, Disk, DataKind.FileSystem, "one");
        record = record.AfterCheck(N("b"), ["two"]).AfterCheck(N("c"), ["three"]);
        var stopped = With(Of("a", "b", "c").Role("db", role => role with { Resources = [Disk] }), record);
        var running = stopped.OnlineOn("db", "a");

        Assert.Contains("--node", Assert.Throws<HoldfastException>(() => Accept(stopped, "disk", new())).Hint);
        Assert.Contains("--keep", Assert.Throws<HoldfastException>(() => Accept(running, "disk", new("b"))).Hint);
        Assert.Equal("two", Assert.Single(Accept(stopped, "disk", new("b")).View.ExpectedData(Db, Disk)!.Ids));
        var left = Assert.Single(DataProblems.Of(Accept(running, "disk", new("b", Keep: true)).View, Db)).Problem;
        Assert.Equal(("c", "two one"), (left.Node, string.Join(' ', left.Expected)));
    }

    [Fact]
    public void A_new_file_system_can_be_announced_unless_the_role_would_lose_its_present_one()
    {
        const string Uuid = "0b1c2d3e-0000-4000-8000-00000000000a";
        var record = DataRecords.Expect(Db, Disk, DataKind.FileSystem, "one");
        var stopped = With(Of("a", "b").Role("db", role => role with { Resources = [Disk] }), record);
        var running = stopped.OnlineOn("db", "a");

        Assert.Equal(Uuid, IdsOf(Accept(stopped, "disk", new(Uuid: Uuid.ToUpperInvariant()))));
        Assert.Equal($"{Uuid} one", IdsOf(Accept(running, "disk", new(Keep: true, Uuid: Uuid))));
        Assert.Throws<HoldfastException>(() => Accept(running, "disk", new(Uuid: Uuid)));
        Assert.Throws<HoldfastException>(() => Accept(stopped, "disk", new(Uuid: "/dev/sdb")));

        static string IdsOf(Scene scene) => string.Join(' ', scene.View.ExpectedData(Db, Disk)!.Ids.Order());
    }

    private static Scene Restored(string systemId, ReplicationSpec? spec = null)
    {
        var scene = Declared(spec ?? Blocking);
        return With(
            scene,
            DataRecords.Expect(Db, scene.View.Roles[Db].Value.Resources[0], DataKind.Database, systemId)
        );
    }

    private static Scene With(Scene scene, DataRecord record) =>
        scene with
        {
            View = scene.View with { Data = scene.View.Data.Add(record.Unit(), new(record, 1)) },
        };

    private static Scene Accept(Scene scene, string resource, AcceptDataRequest request)
    {
        var writes = DataAcceptance.Plan(scene.View, Db, new(resource), request).Transaction.Writes;
        var changes = writes.Select(write => new Store.StoreChange.Item(write.Key, write.Value));
        return scene with { View = ViewBuilder.After(scene.View, new(scene.View.Revision + 1, [.. changes])) };
    }
}
