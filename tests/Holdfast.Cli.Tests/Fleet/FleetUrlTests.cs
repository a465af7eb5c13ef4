namespace Holdfast.Cli.Tests.Fleet;

/// <summary>Enrolled machines after the server's URL or CA has changed.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class FleetUrlTests
{
    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task The_old_URL_keeps_working_and_one_command_moves_a_machine(string client)
    {
        await using var site = new FleetSite();
        await site.InitializeAsync();
        await site.RestartAsync($"https://localhost:{site.Port}");
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);
        var (config, moved) = (Path.Join(machine.Home, "config"), $"https://127.0.0.1:{site.Port}");
        File.AppendAllText(config, "# a comment\n");
        var before = File.ReadAllText(config);

        await site.RestartAsync(moved);
        await site.RestartAsync(moved);
        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));

        (await machine.RunAsync("set-url", $"http://127.0.0.1:{site.Port}")).FailedWith("is not a URL");
        (await machine.RunAsync("set-url", $"https://127.0.0.1:{TestPorts.Reserve()}")).FailedWith("still uses");
        Assert.Equal(before, File.ReadAllText(config));
        (await machine.RunAsync("set-url", $"{moved}/")).Succeeded();
        Assert.Equal(before.Replace("//localhost:", "//127.0.0.1:"), File.ReadAllText(config));
        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_host_name_that_the_server_never_had_is_not_trusted(string client)
    {
        await using var site = new FleetSite();
        await site.InitializeAsync();
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: false);
        var config = Path.Join(machine.Home, "config");

        File.WriteAllText(config, File.ReadAllText(config).Replace("//127.0.0.1:", "//localhost:"));

        (await machine.RunAsync("run")).FailedWith("set-url URL");
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_machine_that_was_rolled_back_to_an_old_CA_is_told_how_to_return(string client)
    {
        await using var site = new FleetSite();
        await site.InitializeAsync();
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: false);
        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
        var authorities = Path.Join(machine.Home, "ca.pem");
        var old = File.ReadAllText(authorities);
        await site.AdminAsync("authority", "replace");
        await Wait.UntilAsync(async () =>
        {
            (await machine.RunAsync("run")).Succeeded();
            return !File.ReadAllText(authorities).Contains(old.Trim());
        });

        File.WriteAllText(authorities, old);

        (await machine.RunAsync("run")).FailedWith("--replace");
        (await machine.UninstallAsync()).Succeeded();
        using var returned = new TestMachine(site, client, machine.Name);
        await returned.EnrollAsync();
        await returned.CompletedAsync(await returned.PollAsync());
        Assert.Contains(snapshot[..8], await site.AdminAsync("snapshots", machine.Name));
    }
}
