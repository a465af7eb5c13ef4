using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class CloneTests : FleetServerTest
{
    private const double Hour = 1.0 / 24;

    [Theory]
    [InlineData("machine-id b\nhardware-id a")]
    [InlineData("machine-id a\nhardware-id b")]
    public async Task A_computer_with_another_ID_gets_no_job_until_it_is_accepted(string ids)
    {
        var original = await StartAsync();
        var clone = original with { Ids = ids };
        await PutJobsAsync(Job());
        await RestartAsync();
        Advance(days: 2);

        Assert.Equal("fleet.clone", await clone.PollAsync());
        Assert.Equal(FleetMachineState.Silent, (await StatusAsync()).State);
        await AcceptAsync();

        Assert.Empty((await StatusAsync()).Errors);
        Assert.Equal("fleet.clone", await original.PollAsync());
        Assert.Equal("run", await clone.PollAsync());
    }

    [Fact]
    public async Task An_identical_clone_does_not_disturb_a_run_and_stays_refused()
    {
        var original = await StartAsync();
        var clone = original with { };
        await original.PollAsync();
        await PutJobsAsync(Job());
        await original.PollAsync();
        var run = (await StatusAsync()).Jobs[0].LastRun!;
        Advance(Hour);
        await original.Machine.PostAsync($"/v1/runs/{run.Id}/progress", "");

        Assert.Equal("wait", await clone.PollAsync());
        Assert.Equal(run, (await StatusAsync()).Jobs[0].LastRun);
        await original.PollAsync();
        Assert.Equal("fleet.clone", await clone.PollAsync());
        await RestartAsync();
        Advance(days: 2);
        Assert.Equal("fleet.clone", await clone.PollAsync());
        Assert.Equal("run", await original.PollAsync());

        await AcceptAsync();
        Advance(Hour);
        Assert.Equal("fleet.clone", await original.PollAsync());
        Assert.Equal("run", await clone.PollAsync());
    }

    [Fact]
    public async Task Lost_responses_a_restart_and_an_unreadable_ID_delay_nothing()
    {
        var computer = await StartAsync();
        for (var lost = 0; lost < 20; lost++)
            Assert.Equal("idle", await (computer with { }).PollAsync());
        Assert.Equal("idle", await computer.PollAsync());
        await RestartAsync();

        Assert.Equal("idle", await (computer with { Ids = "" }).PollAsync());
        Assert.Empty((await StatusAsync()).Errors);
    }

    [Fact]
    public async Task A_machine_that_was_rolled_back_resumes_by_itself()
    {
        var computer = await StartAsync();
        var snapshot = computer with { };
        await computer.PollAsync();
        await computer.PollAsync();
        await PutJobsAsync(Job());

        Assert.Equal("wait", await snapshot.PollAsync());
        Advance(Hour / 3);

        Assert.Equal("run", await snapshot.PollAsync());
        Assert.Empty((await StatusAsync()).Errors);
    }

    [Fact]
    public async Task A_server_with_an_older_record_serves_the_computer_that_was_accepted_since()
    {
        var moved = (await StartAsync()) with { Ids = "hardware-id b" };
        await moved.PollAsync();
        var path = Folder["data/machines/pc/machine.json"];
        var older = File.ReadAllBytes(path);
        await AcceptAsync();
        await moved.PollAsync();

        await StopAsync();
        File.WriteAllBytes(path, older);
        await RestartAsync();

        Assert.Equal("idle", await moved.PollAsync());
        Assert.Empty((await StatusAsync()).Errors);
    }

    [Fact]
    public async Task A_released_client_is_refused_only_while_another_host_name_polls()
    {
        var original = new Computer(await EnrollAsync(), Ids: "") { Token = null };
        var other = original with { Hostname = "pc-test" };

        Assert.Equal("wait", await other.PollAsync());
        Assert.Equal("idle", await original.PollAsync());
        Assert.Equal("fleet.clone", await other.PollAsync());
        Advance(Hour);

        Assert.Equal("idle", await other.PollAsync());
        Assert.Equal("pc-test", Assert.Single((await StatusAsync()).Clones!).Hostname);
    }

    private async Task<Computer> StartAsync()
    {
        var computer = new Computer(await EnrollAsync(), "machine-id a\nhardware-id a");
        Assert.Equal("idle", await computer.PollAsync());
        return computer;
    }

    private async Task AcceptAsync() =>
        await Admin.CallAsync(FleetApi.AcceptClone.At("pc", Assert.Single((await StatusAsync()).Clones!).Id), default);

    private sealed record Computer(TestMachine Machine, string Ids, string Hostname = "pc")
    {
        public string? Token { get; set; } = "none";

        public async Task<string> PollAsync()
        {
            var token = Token is null ? "" : $"poll-token {Token}";
            var body = $"hostname {Hostname}\nos linux\nclient restic\n{Ids}\n{token}\n";
            var (_, keys) = await Machine.PostAsync("/v1/poll", body);
            Token = keys["poll-token"].SingleOrDefault() ?? Token;
            return keys.Contains("run") ? "run"
                : keys.Contains("notice") ? "wait"
                : keys["code"].SingleOrDefault("idle");
        }
    }
}
