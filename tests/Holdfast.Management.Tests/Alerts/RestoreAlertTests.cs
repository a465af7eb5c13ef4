using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RestoreAlertTests
{
    private static readonly RestoreJob Files = new(new("/vault", "/key"), "/restored", "aa", ["/a", "/b"], false);
    private static readonly RestoreJob Database = Files with { Snapshot = null, Include = [], Database = new("shop") };

    [Fact]
    public void A_later_restore_of_the_same_data_or_to_the_same_place_ends_the_alert()
    {
        Assert.False(IsOpen(Files, Files with { Target = "/elsewhere" }));
        Assert.False(IsOpen(Files, Files with { Snapshot = "bb" }));
        Assert.False(IsOpen(Files, Files with { Include = [] }));
        Assert.False(IsOpen(Database, Database with { Target = "/elsewhere" }));
    }

    [Fact]
    public void A_restore_of_less_or_of_something_else_does_not()
    {
        Assert.True(IsOpen(Files, Files with { Include = ["/a"] }));
        Assert.True(IsOpen(Files with { Include = [] }, Files));
        Assert.True(IsOpen(Files, Files with { Snapshot = "bb", Target = "/elsewhere" }));
        Assert.True(IsOpen(Database, Database with { Database = new("crm"), Target = "/elsewhere" }));
        Assert.True(IsOpen(Database, Database with { Database = new("shop", Only: "orders") }));
    }

    [Fact]
    public void Nor_does_an_earlier_or_an_unfinished_one()
    {
        Assert.True(IsOpen(Files, Files, hoursLater: -1));
        Assert.True(IsOpen(Files, Files, state: JobState.Running));
    }

    private static bool IsOpen(
        RestoreJob failed,
        RestoreJob other,
        int hoursLater = 1,
        JobState state = JobState.Completed
    )
    {
        return !JobSignals
            .Of([Job("first", failed, JobState.Failed, 0), Job("next", other, state, hoursLater)])
            .IsEmpty;

        static JobFacts Job(string name, RestoreJob restore, JobState state, int hour)
        {
            var at = DateTimeOffset.UnixEpoch.AddHours(hour);
            var run = new RunInfo("r", at, state, "", "a", 1, 0, 0, at, at, null, new Dictionary<string, long>());
            return new(name, null, null, [], [run], OneTimeRestore: restore);
        }
    }
}
