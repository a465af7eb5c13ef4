using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using static Holdfast.Agent.Tests.Resources.Postgres.Members.MemberCluster;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

// Replication rule 15.
[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class ResumeTests
{
    private static readonly WalPosition Shutdown = new(2, FakePostgresServer.Lsn);

    [Fact]
    public async Task A_primary_resumes_after_its_claim_and_admits_clients_after_its_standby()
    {
        await using var cluster = Stopped(Shutdown);
        ReplicationRecord? atStart = null;
        cluster.Server.Before = _ => atStart ??= cluster.Record;

        var ready = (await cluster.FailOverAsync()).UntilReadyAsync(default);
        await Wait.UntilAsync(() => cluster.Server.Calls.Contains("checkpoint"));

        Assert.Equal(["resume", "checkpoint"], cluster.Server.Calls);
        Assert.Equal((new(0, 2), 2, null), (atStart!.Epoch, atStart.Timeline, atStart.CleanStop));
        Assert.Equal<NodeName>([C], cluster.Server.Configuration.SynchronousStandbys);
        Assert.False(cluster.Server.Configuration.AdmitsClients);
        cluster.Server.Links = [Link(C)];
        await ready;
    }

    [Fact]
    public async Task A_copy_from_an_earlier_clean_stop_does_not_resume()
    {
        await using var cluster = Stopped(Shutdown with { Lsn = 500 });

        await cluster.FailOverAsync();

        await Wait.UntilAsync(() => !cluster.Server.Calls.IsEmpty);
        Assert.Equal("start", cluster.Server.Calls.First());
    }

    [Fact]
    public async Task A_claim_of_unknown_outcome_resumes_nothing()
    {
        await using var cluster = Stopped(Shutdown);
        cluster.DelaysRecords = true;

        await cluster.FailOverAsync();

        await Wait.UntilAsync(() => cluster.Delayed.Count > 2);
        Assert.Empty(cluster.Server.Calls);
    }

    [Fact]
    public async Task After_a_failed_upgrade_the_old_version_resumes()
    {
        await using var cluster = Stopped(Shutdown);
        cluster.Record = cluster.Record with
        {
            Upgrade = new("1", MajorUpgradePhase.Upgrading, 15, 18, "/new", IsDryRun: false),
        };

        await cluster.FailOverAsync();

        await Wait.UntilAsync(() => cluster.Server.Calls.Count > 1);
        Assert.Equal(["upgrade", "resume"], cluster.Server.Calls.Take(2));
        Assert.Equal((SystemId, "pg_upgrade failed."), (cluster.Record.SystemId, cluster.Record.Upgrade!.Error));
    }

    private static MemberCluster Stopped(WalPosition onDisk)
    {
        var cluster = new MemberCluster();
        cluster.StopCleanly(Shutdown);
        cluster.Server.Shutdown = onDisk;
        return cluster;
    }
}
