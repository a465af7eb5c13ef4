using System.Text.RegularExpressions;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>Multi-use tokens, clones, cancellation and the options for Windows, with the real clients.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class LargeFleetTests(FleetSite site) : IClassFixture<FleetSite>
{
    [Fact]
    public async Task A_multi_use_token_is_created_used_and_revoked()
    {
        using TestMachine first = new(site, "holdfast"),
            second = new(site, "holdfast");
        var created = await site.AdminAsync("token", "create", "office", "--count", "5", "--label", "laptops");
        var token = Regex.Match(created, @"hff1,\S+").Value;

        await site.AdminAsync("token", "revoke", "office", "--dry-run");
        (await first.InstallAsync(token)).Succeeded();
        Assert.Matches("office +1 of 5 .* laptops", await site.AdminAsync("token", "list"));
        await site.AdminAsync("token", "revoke", "office");

        (await second.InstallAsync(token)).FailedWith("403");
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_copy_of_the_directory_has_no_token_and_is_refused_until_it_is_accepted(string client)
    {
        using var original = await TestMachine.EnrolledAsync(site, client, allow: false);
        using var clone = new TestMachine(site, client, original.Name);
        TestProcess.Run("cp", "-a", original.Home, clone.Home).Succeeded();
        Assert.Equal(1, TestProcess.Run("grep", "-rI", "hff1,", clone.Home).ExitCode);

        foreach (var machine in (TestMachine[])[original, clone, original])
            (await machine.RunAsync("run")).Succeeded();
        (await clone.RunAsync("run")).FailedWith("fleet accept");
        var id = Regex.Match(await site.AdminAsync("show", original.Name), @"Clone (\w+)").Groups[1].Value;
        await site.AdminAsync("accept", original.Name, id, "--dry-run");
        await site.AdminAsync("accept", original.Name, id);

        await clone.CompletedAsync(await clone.BackUpAsync(original.Job()));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_running_backup_is_listed_and_cancelled(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);
        await machine.MakeDueAsync(machine.Job(("pre-command", "touch started; sleep 600")));
        using var running = TestProcess.Start(machine.StartInfo("run"));
        await Wait.UntilAsync(() => File.Exists(machine.Temp["started"]) || running.HasExited);

        await site.AdminAsync("cancel", machine.Name, "backup", "--dry-run");
        Assert.Matches($"{machine.Name} +running", await site.AdminAsync("activity"));
        await site.AdminAsync("cancel", machine.Name, "backup");

        (await running.WaitForExitAsync()).FailedWith("did not complete");
        Assert.Equal(FleetRunState.Interrupted, Assert.Single(await machine.RunsAsync()).State);
    }

    // The script takes its options for Windows. A wrapper records those that restic lacks on Linux, and drops them.
    [Theory, ClientData("powershell")]
    public async Task The_options_for_Windows_reach_restic_and_can_be_turned_off(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: false);
        var script = Path.Join(machine.Home, "holdfast-fleet.ps1");
        const string Choices = @"(?m)^(\$(Os|SnapshotOptions|ExcludeOption) = .*)\$OnWindows";
        File.WriteAllText(script, Regex.Replace(File.ReadAllText(script), Choices, "$1$$true"));
        File.WriteAllText(
            Path.Join(machine.Home, "restic"),
            $"""
            #!/bin/sh
            for word; do
              shift
              case $word in
                --use-fs-snapshot | --exclude-cloud-files) echo "$word" ;;
                *) set -- "$@" "$word" ;;
              esac
            done
            exec {ClientDataAttribute.Restic} "$@"
            """
        );
        var apps = machine.Temp.CreateSubdirectory("data/C:/users/anna/AppData/Local/Microsoft/WindowsApps").Parent!;
        File.WriteAllText(Path.Join(apps.FullName, "A.TMP"), "");

        var on = await BackUpAsync();
        await site.AdminAsync("set", machine.Name, "--vss", "off", "--default-excludes", "off");
        var off = await BackUpAsync();

        Assert.Matches("(?s)online-only cloud files.*--exclude-cloud-files\n--use-fs-snapshot", on.Log);
        Assert.DoesNotMatch(@"WindowsApps|A\.TMP", on.Files);
        Assert.DoesNotMatch("cloud|--use-fs-snapshot", off.Log);
        Assert.Contains("WindowsApps", off.Files);

        async Task<(string Log, string Files)> BackUpAsync()
        {
            var id = await machine.CompletedAsync(
                await machine.BackUpAsync(machine.Job() with { Exclude = ["*.tmp"] })
            );
            return (
                await site.AdminAsync("log", machine.Name),
                await site.AdminAsync("ls", machine.Name, id, apps.FullName)
            );
        }
    }
}
