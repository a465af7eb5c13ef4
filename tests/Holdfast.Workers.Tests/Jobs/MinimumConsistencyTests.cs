using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class MinimumConsistencyTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    [Theory]
    [InlineData("backup", "crash")]
    [InlineData("backup", "application")]
    [InlineData("image", "application")]
    public async Task A_run_below_its_minimum_fails_with_a_next_step_and_saves_no_snapshot(string kind, string minimum)
    {
        var (result, claims) = await RunAsync(kind, minimum);

        Assert.Equal((false, ErrorClass.Permanent, 0), (result.Completed, result.Error, claims));
        Assert.EndsWith(
            "lower consistency in the job or its policy [backup.consistency-too-low]",
            result.Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("backup")]
    [InlineData("image")]
    public async Task The_minimum_live_accepts_any_backup(string kind)
    {
        var (result, claims) = await RunAsync(kind, "live");

        Assert.Equal((true, 1), (result.Completed, claims));
    }

    [Fact]
    public async Task A_file_backup_that_cannot_reach_its_minimum_stores_nothing()
    {
        var data = Path.Combine(folder.Vault, "data");
        var before = Directory.GetFiles(data, "*", SearchOption.AllDirectories).Length;

        var (result, _) = await RunAsync("backup", "crash");

        Assert.Contains("(source is live)", result.Reason, StringComparison.Ordinal);
        Assert.Equal(before, Directory.GetFiles(data, "*", SearchOption.AllDirectories).Length);
    }

    private async Task<(WorkerMessage.Result Result, int Claims)> RunAsync(string kind, string minimum)
    {
        var (name, claims) = ($"{kind}-{minimum}", 0);
        var file = Path.Combine(Directory.CreateDirectory(folder.In(name)).FullName, "file");
        await File.WriteAllTextAsync(file, Guid.NewGuid().ToString().PadRight(4096));
        (string, PropertyValue)[] source =
            kind == "image"
                ? [("path", PropertyValue.Of(file))]
                : [("paths", PropertyValue.Of([folder.In(name)])), ("source", PropertyValue.Of("live"))];
        var job = new JobOfTest(name, folder.Properties([.. source, ("consistency", PropertyValue.Of(minimum))]));
        var result = await new WorkerInProcess(kind, job.Begin("a", 1).Assignment, Grant).ResultAsync();
        return (result, claims);

        WorkerAnswer Grant(string snapshot)
        {
            claims++;
            return new(snapshot, Granted: true);
        }
    }
}
