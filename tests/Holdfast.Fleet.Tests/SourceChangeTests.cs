using System.Net;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class SourceChangeTests : FleetServerTest
{
    private const double AnHour = 1 / 24.0;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_path_is_unprotected_until_its_backup_which_is_due_at_once(bool isFromRelease)
    {
        var machine = await BackedUpAsync(Job());
        if (isFromRelease)
            File.Delete(Folder["data/sources.json"]);
        await RestartAsync();

        await PutJobsAsync(Job() with { Paths = ["/srv", "/home"] });
        await RestartAsync();

        Assert.Equal((null, false), await ProtectionAsync());
        await machine.BackUpAsync("both");
        Assert.Equal((Now, true), await ProtectionAsync());
        Assert.Empty((await machine.PollAsync())["run"]);
    }

    [Fact]
    public async Task A_run_that_began_with_the_old_path_does_not_count()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var run = await machine.StartRunAsync();
        Advance(AnHour);

        await PutJobsAsync();
        await PutJobsAsync(Job() with { Paths = ["/home"] });
        await machine.ReportAsync(run, 0, TestMachine.Summary(await machine.UploadSnapshotAsync("old")));

        Assert.Equal((null, false), await ProtectionAsync());
        Assert.Equal(["/home"], (await machine.PollAsync())["path"]);
    }

    [Fact]
    public async Task Fewer_paths_and_another_schedule_keep_the_backup()
    {
        var machine = await BackedUpAsync(Job() with { Paths = ["/srv", "/home"] });

        await PutJobsAsync(Job("every 12h"));

        Assert.True((await ProtectionAsync()).RpoMet);
        Assert.Empty((await machine.PollAsync())["run"]);
    }

    [Fact]
    public async Task A_clock_that_is_set_back_after_a_change_causes_only_one_run()
    {
        var machine = await BackedUpAsync(Job());
        Advance(days: 10);
        await PutJobsAsync(Job() with { Paths = ["/home"] });
        Advance(days: -5);

        await machine.BackUpAsync("home");

        Assert.Empty((await machine.PollAsync())["run"]);
    }

    [Fact]
    public async Task A_replacement_machine_backs_up_at_once()
    {
        await BackedUpAsync(Job());
        var replacement = NewMachine();

        Assert.Equal(HttpStatusCode.OK, await replacement.EnrollAsync(await TokenAsync(replace: true)));

        Assert.Single((await replacement.PollAsync())["run"]);
    }

    private async Task<TestMachine> BackedUpAsync(FleetJob job)
    {
        await PutJobsAsync(job);
        var machine = await EnrollAsync();
        await machine.BackUpAsync("data");
        Advance(AnHour);
        return machine;
    }

    private async Task<(DateTimeOffset? LastBackup, bool? RpoMet)> ProtectionAsync()
    {
        var job = Assert.Single((await StatusAsync()).Jobs);
        return (job.LastBackup, job.RpoMet);
    }
}
