using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class CancelTests : FleetServerTest
{
    [Fact]
    public async Task A_cancelled_restore_never_starts_and_leaves_the_backup_due()
    {
        var machine = await EnrollAsync();
        machine.Claims += "allow restores\n";
        await machine.PollAsync();
        await Admin.CallAsync(
            FleetApi.Restore.At("pc"),
            new(await machine.UploadSnapshotAsync("old"), "/srv"),
            default
        );
        await PutJobsAsync(Job());
        Assert.Equal(["restore Waiting", "files Waiting"], await ListAsync());

        await CancelAsync("restore");

        Assert.Equal(["files"], (await machine.PollAsync())["kind"]);
        Assert.Empty((await StatusAsync()).Errors);
        await RefusedAsync("fleet.nothing-to-cancel", () => CancelAsync("restore"));
    }

    [Theory]
    [InlineData(130, FleetRunState.Interrupted)]
    [InlineData(0, FleetRunState.Completed)]
    public async Task A_cancelled_run_ends_as_the_machine_reports_and_is_not_retried(int exit, FleetRunState state)
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var run = await machine.StartRunAsync();
        await Admin.CallAsync(FleetApi.Run.At("pc"), default);

        await CancelAsync("backup");
        await RestartAsync();

        Assert.Equal(["files Cancelling"], await ListAsync());
        Assert.Equal(["yes"], (await machine.PostAsync($"/v1/runs/{run}/progress", "")).Keys["cancel"]);
        await machine.ReportAsync(run, exit, TestMachine.Summary(await machine.UploadSnapshotAsync("data")));
        Assert.Equal(state, (await StatusAsync()).Jobs[0].LastRun!.State);
        Advance(days: 0.5);
        Assert.Empty((await machine.PollAsync())["run"]);
        Advance(days: 0.5);
        await machine.StartRunAsync();
    }

    private async Task CancelAsync(string job) => await Admin.CallAsync(FleetApi.Cancel.At("pc"), new(job), default);

    private async Task<IEnumerable<string>> ListAsync() =>
        (await Admin.CallAsync(FleetApi.ListActivities, default)).Activities.Select(one => $"{one.Job} {one.State}");
}
