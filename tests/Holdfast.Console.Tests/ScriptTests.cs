using System.Diagnostics;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Console.Tests;

/// <summary>What the console decides, apart from any browser: its own tests, and its types.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ScriptTests
{
    [ConsoleTheory]
    [InlineData("check")]
    [InlineData("test")]
    public async Task Its_types_and_its_own_tests_hold(string script)
    {
        var start = new ProcessStartInfo("npm", ["run", "--silent", script]) { WorkingDirectory = Path.Combine(DevService.Root(), "src", "console") };
        start.Environment["npm_config_update_notifier"] = "false";
        start.Environment["NO_COLOR"] = "1";

        (await TestProcess.RunAsync(start, TimeSpan.FromMinutes(10))).Succeeded();
    }
}
