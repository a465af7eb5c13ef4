using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;

namespace Holdfast.Cli.Tests.Files;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class MissedSourceJobTests : FileCommandTest
{
    [Fact]
    public async Task A_run_that_missed_its_data_also_fails_when_a_later_attempt_finds_its_snapshot()
    {
        Assert.True((await RunAsync(Job(Data))).Completed);
        File.Delete($"{Data}/a");

        var first = await RunAsync(Job(Data));
        var second = await RunAsync(Job(Data) with { Claimed = first.Snapshot });

        Assert.Equal((false, false, first.Snapshot), (first.Completed, second.Completed, second.Snapshot));
        Assert.Contains("earlier attempt", second.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_path_marks_the_snapshot_of_the_rest()
    {
        var result = await RunAsync(Job(Data, Scratch["gone"]));

        Assert.False(result.Completed);
        Assert.EndsWith("[backup.path-missing]", result.Reason, StringComparison.Ordinal);
        Assert.Contains("(incomplete)", (await SucceedsAsync("snapshots")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_symlink_is_followed_only_with_a_trailing_slash()
    {
        var link = File.CreateSymbolicLink(Scratch["link"], "data").FullName;

        Assert.False((await RunAsync(Job(link))).Completed);
        Assert.True((await RunAsync(Job(link + "/"))).Completed);

        Assert.Contains($"{link}/a", (await SucceedsAsync("ls", "latest", "--path", link)).Lines);
    }

    private static Task<WorkerMessage.Result> RunAsync(WorkerAssignment assignment) =>
        new WorkerInProcess("backup", assignment, snapshot => new(snapshot, Granted: true)).ResultAsync();

    private WorkerAssignment Job(params string[] paths)
    {
        var properties = ImmutableSortedDictionary<string, PropertyValue>
            .Empty.Add("vault", PropertyValue.Of(Scratch.Vault))
            .Add("password-file", PropertyValue.Of(Scratch.Write("password", "secret")))
            .Add("paths", PropertyValue.Of([.. paths]));
        return new JobOfTest("nightly", properties).Begin("a", 1).Assignment;
    }
}
