using System.Diagnostics;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Console.Tests;

/// <summary>The console's unit tests, which need no browser. <c>./lint</c> checks its types.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ScriptTests
{
    [ConsoleFact]
    public async Task The_unit_tests_pass()
    {
        // Not 'npm test': the build has already generated the API's types.
        var start = new ProcessStartInfo("node", ["node_modules/.bin/vitest", "run"]) { WorkingDirectory = Path.Combine(DevService.Root(), "src", "console") };
        start.Environment["NO_COLOR"] = "1";

        (await TestProcess.RunAsync(start, TimeSpan.FromMinutes(10))).Succeeded();
    }
}
