using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class FileDefaultsTests : FleetServerTest
{
    [Fact]
    public async Task A_released_Windows_script_gets_the_patterns_and_only_those_are_reported()
    {
        await PutJobsAsync(Job() with { Paths = [@"C:\Users", @"c:\users\anna\appdata\local\temp\work"] });
        var machine = await EnrollAsync();
        machine.Claims = "os windows\nclient restic\n";
        await Admin.CallAsync(FleetApi.PutMachine.At("pc"), new(Vss: false), default);

        var job = await machine.PollAsync();
        await machine.ReportAsync(job["run"].Single(), 1, "");

        Assert.Contains("?:/Users/*/AppData/Local/Microsoft/WindowsApps", job["exclude"]);
        Assert.DoesNotContain("?:/Users/*/AppData/Local/Temp", job["exclude"]);
        var note = $"Excluded by default: {string.Join(", ", job["exclude"])}.";
        var detail = await Admin.CallAsync(FleetApi.GetMachine.At("pc"), default);
        Assert.Equal([$"files: {note}"], detail.Notes!);
        Assert.Equal($"{note}\n", (await Admin.CallAsync(FleetApi.GetLog.At("pc", detail.Runs[0].Id), default)).Text);
        Assert.Contains("VSS", detail.Machine.Errors[0], StringComparison.Ordinal);
    }
}
