using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public class ClusterSelectionTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    /// <summary>Daily snapshots of the own cluster (o), its predecessor until day 2 (p), x, or none (-).</summary>
    [Theory]
    [InlineData("policy", "ox-ox", "o-")]
    [InlineData("policy", "xx", "")]
    [InlineData("policy", "ppo", "pp")]
    [InlineData("policy", "ppoop", "o")]
    [InlineData("host", "xoxo", "o")]
    [InlineData("host", "-xx", "-x")]
    [InlineData("remove-after", "xo", "x")]
    public void Retention_removes_only_what_belongs_to_the_cluster(string key, string clusters, string forgotten)
    {
        var plan = KeepLast(key, [.. clusters.Select(SnapshotOf)]);

        Assert.Equal(forgotten, string.Concat(plan.Forget.Reverse().Select(one => one.Facts.Cluster ?? "-")));
    }

    [Theory]
    [InlineData("host", "-x", true)]
    [InlineData("host", "--", false)]
    [InlineData("host", "ox", false)]
    [InlineData("policy", "xx", false)]
    [InlineData("remove-after", "xx", false)]
    public void A_declared_job_reports_that_it_covers_other_clusters(string key, string clusters, bool covers) =>
        Assert.Equal(covers, ClusterSelection.CoversOtherClusters(JobWith(key), [.. clusters.Select(SnapshotOf)]));

    [Fact]
    public void The_trash_of_another_cluster_is_not_emptied()
    {
        var plan = KeepLast("policy", [.. "ox".Select(SnapshotOf).Select(one => ForgetPlanner.ToTrash(one, Start))]);

        Assert.Equal("o", Assert.Single(plan.Purge).Facts.Cluster);
    }

    [Fact]
    public void A_cluster_whose_first_backup_is_still_to_come_covers_no_other() =>
        Assert.NotNull(ClusterSelection.ForRemoval(JobWith("host") with { HasBackupJob = true }, [SnapshotOf('x', 0)]));

    /// <summary>Daily snapshots of the present file system (a), another (b), or an unknown one (-).</summary>
    [Theory, InlineData("aab", 1), InlineData("-b", null), InlineData("--", 1)]
    public void Verification_skips_a_file_system_that_was_replaced(string days, int? verified)
    {
        var all = days.Select(
                (id, day) =>
                    SnapshotOf('o', day) with
                    {
                        Facts = new() { Cluster = "o", FileSystems = [.. SnapshotData.FileSystemsOf(JobOn(id), [])] },
                    }
            )
            .ToList();
        SnapshotFilter filter = new() { Owner = ClusterSelection.ForReading(JobOn('a'), all) };

        Assert.Equal(verified, (SnapshotData.FindNewest(JobOn('a'), all, filter)?.Time - Start)?.Days);

        static WorkerAssignment JobOn(char id) =>
            JobWith("policy") with
            {
                Attached = [new("shop/data", "/srv", "/dev/sdb")],
                Disks = [new("shop", "/srv", null)],
                DataIds = id == '-' ? null : new Dictionary<string, string> { ["shop/data"] = $"{id}" },
            };
    }

    private static Snapshot SnapshotOf(char cluster, int day) =>
        new()
        {
            Id = $"{day:x64}",
            Time = Start.AddDays(day),
            Tree = default,
            Paths = ["/srv"],
            Facts = new() { Cluster = cluster == '-' ? null : $"{cluster}" },
        };

    private static WorkerAssignment JobWith(string key) =>
        new()
        {
            Job = "prune",
            Run = "1",
            Due = Start.AddDays(9),
            Attempt = 1,
            Epoch = "1",
            Node = "a",
            Cluster = "o",
            Predecessors = [new("p", Start.AddDays(2))],
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty.Add(key, PropertyValue.Of("any")),
        };

    private static ForgetPlan KeepLast(string key, Snapshot[] all)
    {
        var job = JobWith(key);
        SnapshotFilter filter = new() { Owner = ClusterSelection.ForRemoval(job, all) };
        return ForgetPlanner.ByRules(all, filter, new(), KeepText.With(new(), "last", "1"), job.Due, TimeSpan.Zero);
    }
}
